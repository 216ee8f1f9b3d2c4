package dev.holdfast.examples.common;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import dev.holdfast.examples.demo.Demo;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The frame of all pages, by the page of the demo. */
@Tag("long")
final class PageTest {

    private record State(String phase, String token, List<String> points) {}

    private final HttpClient client = HttpClient.newHttpClient();
    private Page page;

    @BeforeEach
    void open() throws IOException {
        page = Page.open("127.0.0.1", 0, Demo.class, "points");
    }

    @AfterEach
    void close() {
        page.close();
    }

    private HttpResponse<String> send(String method, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(page.url()).resolve(path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return client.send(request, BodyHandlers.ofString());
    }

    private void publish(String phase, String... points) {
        page.publish(new State(phase, "9007199254740993", List.of(points)));
    }

    @ParameterizedTest
    @CsvSource({
        "/, text/html; charset=utf-8",
        "/page.css, text/css; charset=utf-8",
        "/page.js, text/javascript; charset=utf-8",
        "/frame.js, text/javascript; charset=utf-8",
        "/charts.js, text/javascript; charset=utf-8",
        "/strip.js, text/javascript; charset=utf-8",
        "/buttons.js, text/javascript; charset=utf-8",
        "/uplot.js, text/javascript; charset=utf-8",
        "/uplot.css, text/css; charset=utf-8",
        "/icon.svg, image/svg+xml",
        "/uplot-license.txt, text/plain; charset=utf-8"
    })
    void everyPartHasItsType(String path, String type) throws Exception {
        HttpResponse<String> whole = send("GET", path);
        assertThat(whole.statusCode()).isEqualTo(200);
        assertThat(whole.headers().firstValue("Content-Type")).contains(type);
        assertThat(whole.body()).isNotEmpty();
        HttpResponse<String> head = send("HEAD", path);
        assertThat(head.statusCode()).isEqualTo(200);
        assertThat(head.body()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /nothing, 404",
        "GET, /page.css/, 404",
        "GET, /../demo, 404",
        "POST, /, 405",
        "DELETE, /events, 405"
    })
    void nothingElseIsServed(String method, String path, int status) throws Exception {
        assertThat(send(method, path).statusCode()).isEqualTo(status);
    }

    @Test
    void documentsAreServedBesideThePage() throws Exception {
        page.document("/more", "text/plain", () -> "more");
        assertThat(send("GET", "/more").body()).isEqualTo("more");
        assertThat(send("GET", "/more/").statusCode()).isEqualTo(404);
        assertThat(send("GET", "/page.css").statusCode()).isEqualTo(200);
    }

    @Test
    void pageOnAllAddressesIsToldByOneThatABrowserTakes() throws Exception {
        try (Page everywhere = Page.open("0.0.0.0", 0, Demo.class)) {
            assertThat(everywhere.url())
                    .isEqualTo("http://" + everywhere.address() + '/')
                    .startsWith("http://127.0.0.1:");
            assertThat(page.address()).startsWith("127.0.0.1:");
        }
    }

    @Test
    void pageNamesNoOtherHost() throws Exception {
        for (String path :
                List.of("/", "/page.css", "/page.js", "/frame.js", "/charts.js", "/strip.js", "/buttons.js")) {
            assertThat(send("GET", path).body()).as(path).doesNotContain("https:", "http:", "//cdn");
        }
        assertThat(send("GET", "/").headers().firstValue("Content-Security-Policy"))
                .hasValueSatisfying(
                        policy -> assertThat(policy).contains("default-src 'self'", "frame-ancestors 'none'"));
    }

    @Test
    void visitorsGetTheLastStateAndEveryPointOnce() throws Exception {
        publish("starting", "one");
        publish("running", "two", "three");
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(page.url() + "events")).build();
        HttpResponse<InputStream> events = client.send(request, BodyHandlers.ofInputStream());
        assertThat(events.headers().firstValue("Content-Type")).contains("text/event-stream; charset=utf-8");
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(events.body(), StandardCharsets.UTF_8))) {
            JsonObject first = next(lines);
            assertThat(first.get("phase").getAsString()).isEqualTo("running");
            assertThat(first.get("points")).hasToString("[\"one\",\"two\",\"three\"]");
            publish("running", "four");
            JsonObject second = next(lines);
            assertThat(second.get("points")).hasToString("[\"four\"]");
            assertThat(second.toString()).as("a token must not become a double").contains("\"9007199254740993\"");
            publish("passed");
            assertThat(next(lines).get("phase").getAsString()).isEqualTo("passed");
            page.close();
            assertThat(lines.readLine()).isEqualTo("event: over");
        }
    }

    private static JsonObject next(BufferedReader lines) throws IOException {
        String data = lines.readLine();
        assertThat(data).startsWith("data: ");
        assertThat(lines.readLine()).isEmpty();
        return new Gson().fromJson(data.substring(6), JsonObject.class);
    }
}
