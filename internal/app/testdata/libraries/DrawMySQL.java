import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/** Draws a ticket under a row lock. With AUTOCOMMIT=1, that lock ends with its statement. */
public class DrawMySQL {
    public static void main(String[] args) throws SQLException {
        String tls = System.getenv("TLS").equals("1") ? "?sslMode=REQUIRED" : "";
        String url = "jdbc:mysql://db.internal:3306/tickets" + tls;
        boolean autocommit = System.getenv("AUTOCOMMIT").equals("1");
        try (Connection database = DriverManager.getConnection(url, "shop", "anything")) {
            database.setAutoCommit(autocommit);
            ResultSet row = database.createStatement().executeQuery("SELECT n FROM counter FOR UPDATE");
            row.next();
            PreparedStatement update = database.prepareStatement("UPDATE counter SET n = ?");
            update.setInt(1, row.getInt(1) + 1);
            update.executeUpdate();
            if (!autocommit) {
                database.commit();
            }
            System.out.println("drew " + row.getInt(1));
        }
    }
}
