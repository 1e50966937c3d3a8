import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Draws the next ticket under a lock in a table, which takes five seconds. */
public class Tickets {
  public static void main(String[] args) throws Throwable {
    var database = new JdbcTemplate(new DriverManagerDataSource(System.getenv("JDBC_DATABASE_URL")));
    LockingTaskExecutor.Task draw = () -> {
      Integer next = database.queryForObject("SELECT count(*) + 1 FROM tickets", Integer.class);
      Thread.sleep(5000);
      database.update("INSERT INTO tickets VALUES (?)", next);
      System.out.println("drew ticket " + next);
    };
    var lock = new LockConfiguration(Instant.now(), "tickets", Duration.ofSeconds(30), Duration.ZERO);
    new DefaultLockingTaskExecutor(new JdbcTemplateLockProvider(database)).executeWithLock(draw, lock);
  }
}
