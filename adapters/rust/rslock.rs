//! The lock of rslock behind an adapter: holdfast writes a call, and this program answers.
//! <https://github.com/holdfast-io/holdfast/blob/main/docs/lock-reference.md> describes the lines.
use rslock::{Lock, LockError, LockManager};
use std::time::{Duration, Instant};

#[derive(Default)]
struct Adapter {
    manager: Option<LockManager>,
    name: String,
    ttl: Duration,
    leases: Vec<Lock>,
}

/// Less than none, which the library cannot be asked for, is none.
fn span(ms: &str) -> Duration {
    Duration::from_millis(ms.parse().unwrap_or(0))
}

fn place(lease: &str) -> usize {
    lease.parse().expect("a lease that acquire has named")
}

/// The library counts a lease's validity from its answer, and holdfast from the call.
fn valid(lease: &Lock, asked: Instant) -> usize {
    asked.elapsed().as_millis() as usize + lease.validity_time
}

impl Adapter {
    async fn answer(&mut self, call: &[&str]) -> Result<String, LockError> {
        let asked = Instant::now();
        match (call, &self.manager) {
            (["hello", _], _) => return Ok("ok protocol=1".into()),
            (["open", name, ttl, nodes @ ..], _) => {
                let urls = nodes.iter().map(|node| format!("redis://{node}/"));
                self.manager = Some(LockManager::new(urls.collect()));
                (self.name, self.ttl) = (name.to_string(), span(ttl));
            }
            (["acquire", patience], Some(manager)) => loop {
                match manager.lock(self.name.as_bytes(), self.ttl).await {
                    Err(LockError::Unavailable) if asked.elapsed() < span(patience) => {}
                    Err(e) => return Err(e),
                    Ok(lease) => {
                        let (id, valid) = (self.leases.len(), valid(&lease, asked));
                        self.leases.push(lease);
                        return Ok(format!("ok lease={id} valid={valid}"));
                    }
                }
            },
            (["extend", id, ttl], Some(manager)) => {
                let lease = manager.extend(&self.leases[place(id)], span(ttl)).await?;
                return Ok(format!("ok valid={}", valid(&lease, asked)));
            }
            (["release", id], Some(manager)) => manager.unlock(&self.leases[place(id)]).await,
            (["close"], _) => *self = Adapter::default(),
            _ => return Ok("unsupported".into()),
        }
        Ok("ok".into())
    }
}

fn main() -> std::io::Result<()> {
    let (runtime, mut adapter) = (tokio::runtime::Runtime::new()?, Adapter::default());
    for line in std::io::stdin().lines() {
        let line = line?;
        let words: Vec<&str> = line.split(' ').collect();
        let answer = match runtime.block_on(adapter.answer(&words[1..])) {
            Ok(answer) => answer,
            Err(e @ (LockError::Unavailable | LockError::TtlExceeded)) => format!("no {e}"),
            Err(e) => format!("unknown {e}"), // whatever was sent may have arrived
        };
        println!("{} {answer}", words[0]);
    }
    Ok(())
}
