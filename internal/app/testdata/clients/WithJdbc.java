import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Runs the same statements with each driver, and prints a digest of each result. */
public final class WithJdbc {
    private WithJdbc() {}

    public static void main(String[] args) throws Exception {
        run("postgresql", "POSTGRES", "prepareThreshold=1", "generate_series(1, 10000) seq");
        run("mariadb", "MYSQL", "sslMode=disable&allowMultiQueries=true&useServerPrepStmts=true", "seq_1_to_10000");
        run("mysql", "MYSQL", "allowMultiQueries=true&useServerPrepStmts=true&useCursorFetch=true", "seq_1_to_10000");
    }

    private static void run(String driver, String variable, String options, String numbers) throws Exception {
        var url = java.net.URI.create(System.getenv(variable));
        String[] login = url.getUserInfo().split(":", 2);
        String address = "jdbc:" + driver + "://" + url.getHost() + ":" + url.getPort() + url.getPath() + "?" + options;
        try (Connection db = DriverManager.getConnection(address, login[0], login[1]); Statement s = db.createStatement()) {
            s.execute("CREATE TEMPORARY TABLE t (n int, s text)");
            show(driver + " statements", results(s, s.execute("-- a\nINSERT INTO t VALUES (0, ';'); SELECT * FROM t; SELECT 2")));
            String columns = IntStream.range(0, 300).mapToObj(i -> i + " AS column_number_" + i).collect(Collectors.joining(", "));
            show(driver + " columns", results(s, s.execute("/* a; b */ SELECT " + columns)));
            try {
                s.execute("SELECT * FROM missing");
            } catch (SQLException e) {
                show(driver + " error", e.getSQLState());
            }
            try (PreparedStatement p = db.prepareStatement("SELECT concat(?, '.')")) {
                p.setCharacterStream(1, new java.io.StringReader("0123456789".repeat(100_000)));
                show(driver + " value", results(p, p.execute()));
            }
            db.setAutoCommit(false);
            try (PreparedStatement p = db.prepareStatement("INSERT INTO t VALUES (?, ?)")) {
                for (int n = 1; n < 100; n++) {
                    p.setInt(1, n);
                    p.setString(2, "row".repeat(2000));
                    p.addBatch();
                }
                show(driver + " batch", java.util.Arrays.toString(p.executeBatch()));
            }
            try (PreparedStatement p = db.prepareStatement("SELECT NULL, seq, repeat('x', 60) FROM " + numbers)) {
                p.setFetchSize(6000);
                show(driver + " rows", results(p, p.execute()));
            }
            db.commit();
        }
    }

    private static String results(Statement s, boolean hasRows) throws SQLException {
        var text = new StringBuilder();
        for (boolean rows = hasRows; rows || s.getUpdateCount() >= 0; rows = s.getMoreResults()) {
            text.append(s.getUpdateCount());
            for (ResultSet r = s.getResultSet(); rows && r.next();) {
                for (int i = 1; i <= r.getMetaData().getColumnCount(); i++) {
                    text.append(r.getString(i)).append(',');
                }
            }
        }
        return text.toString();
    }

    private static void show(String name, String result) throws Exception {
        System.out.println(name + " x" + HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(result.getBytes(StandardCharsets.UTF_8))));
    }
}
