import java.io.BufferedReader;
import java.io.FileWriter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;

/** See sources.py. */
class Sources {
    static void draw(String moment) throws IOException {
        Map<String, Object> sources = Map.of(
            "Random", new Random().nextLong(),
            "Math", Math.random(),
            "ThreadLocalRandom", ThreadLocalRandom.current().nextLong(),
            "SplittableRandom", new SplittableRandom().nextLong(),
            "RandomGenerator", RandomGenerator.getDefault().nextLong(),
            "SecureRandom", new SecureRandom().nextLong(),
            "UUID", UUID.randomUUID(),
            "nanoTime", System.nanoTime(),
            "milliseconds", System.currentTimeMillis(),
            "pid", ProcessHandle.current().pid());
        try (var drawn = new FileWriter("drawn", true)) {
            for (var source : sources.entrySet()) {
                drawn.write(moment + "/" + source.getKey() + " " + source.getValue() + "\n");
            }
        }
    }

    public static void main(String[] args) throws IOException {
        draw("start");
        var calls = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = calls.readLine()) != null; ) {
            String[] words = line.split(" ");
            if (words[1].equals("open")) {
                draw("open");
            }
            String answer = Map.of("hello", "ok protocol=1", "acquire", "no").getOrDefault(words[1], "ok");
            System.out.println(words[0] + " " + answer);
        }
    }
}
