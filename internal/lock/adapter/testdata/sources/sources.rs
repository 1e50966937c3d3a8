//! See sources.py. The crates rand and uuid draw from the system as RandomState does, and fastrand hashes an Instant.
use std::hash::{BuildHasher, RandomState};
use std::io::{Write, stdin};
use std::time::{Instant, SystemTime};

fn draw(moment: &str) {
    let mut drawn = std::fs::File::options().create(true).append(true).open("drawn").unwrap();
    for (name, value) in [
        ("RandomState", RandomState::new().hash_one(0).to_string()),
        ("Instant", format!("{:?}", Instant::now())),
        ("time", format!("{:?}", SystemTime::now())),
        ("pid", std::process::id().to_string()),
    ] {
        writeln!(drawn, "{moment}/{name} {value}").unwrap();
    }
}

fn main() {
    draw("start");
    for line in stdin().lines().map(Result::unwrap) {
        let words: Vec<&str> = line.split(' ').collect();
        let answer = match words[1] {
            "hello" => "ok protocol=1",
            "acquire" => "no",
            _ => "ok",
        };
        if words[1] == "open" {
            draw("open");
        }
        println!("{} {answer}", words[0]);
    }
}
