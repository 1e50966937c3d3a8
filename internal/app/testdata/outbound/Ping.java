import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Makes one call with the JVM's own trust store. */
public class Ping {
    public static void main(String[] args) throws Exception {
        var body = HttpRequest.BodyPublishers.ofString("7");
        var request = HttpRequest.newBuilder(URI.create("https://partner.test/pings")).POST(body).build();
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }
}
