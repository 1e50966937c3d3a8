import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;

/** Draws a ticket. With an argument, it runs the migrations instead. */
public final class Draw {
    private static final String URL = "jdbc:postgresql://db.internal:5432/shop?user=shop&password=production";

    private Draw() {}

    public static void main(String[] args) throws Exception {
        if (args.length > 0) {
            migrate();
            return;
        }
        String lock = System.getenv("FIXED") == null ? "" : " FOR UPDATE";
        try (Connection db = DriverManager.getConnection(URL)) {
            db.setAutoCommit(false);
            ResultSet row = db.prepareStatement("SELECT n FROM counter WHERE id = 1" + lock).executeQuery();
            row.next();
            int ticket = row.getInt(1) + 1;
            PreparedStatement update = db.prepareStatement("UPDATE counter SET n = ? WHERE id = 1");
            update.setInt(1, ticket);
            update.executeUpdate();
            db.commit();
            System.out.println("ticket " + ticket);
        }
    }

    /** Uses reflection, so that the file compiles without Flyway. */
    private static void migrate() throws Exception {
        Object configuration = Class.forName("org.flywaydb.core.Flyway").getMethod("configure").invoke(null);
        Class<?> type = configuration.getClass();
        type.getMethod("dataSource", String.class, String.class, String.class).invoke(configuration, URL, null, null);
        Object flyway = type.getMethod("load").invoke(configuration);
        flyway.getClass().getMethod("migrate").invoke(flyway);
    }
}
