package dev.holdfast.examples.common;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A page in the browser, with the small server behind it. The latest state is pushed to everybody who looks, as server-sent
 * events. Some lists of a state are series: each state has only their new items, and every visitor gets each item once. Who is
 * slow skips states, but no item.
 *
 * <p>Its files are the resources in the folder {@code page} beside the class that owns it, {@code index.html} first. Those beside
 * this class are shared by all pages: the style sheet, {@code frame.js} with what each script needs, and uPlot for charts.
 */
public final class Page implements AutoCloseable {

    /**
     * What a button did.
     *
     * @param text for the visitor: what was done, or why it was not
     */
    public record Answer(boolean done, String text) {}

    /** Does what a visitor's buttons say. Called by many threads; may block for a while. */
    @FunctionalInterface
    public interface Buttons {
        /** Handles a click; {@code button} is the path behind that of all buttons. */
        Answer press(String button) throws InterruptedException;
    }

    /** An item of a series, and the first state that had it. */
    private record Item(long version, JsonElement json) {}

    private record State(long version, JsonObject json) {}

    /** The items of a series that a new visitor gets: an hour of points, or ten seconds of holds on a fast machine. */
    private static final int KEPT = 30_000;

    /** Nothing but what this server itself serves: the page works without a network, and cannot call out. */
    private static final String POLICY =
            "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static final String EVENTS = "text/event-stream; charset=utf-8";

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "txt", "text/plain; charset=utf-8",
            "svg", "image/svg+xml");

    private static final Pattern FILE = Pattern.compile("/[a-z-]+\\.([a-z]+)");

    /** The address of one of the page's files, in an attribute. */
    private static final Pattern LINK = Pattern.compile("(?<==\")" + FILE + "(?=\")");

    private static final Pattern NO_NAME =
            Pattern.compile("(localhost|[0-9]{1,3}(\\.[0-9]{1,3}){3}|\\[[0-9a-fA-F:.]+])(:[0-9]{1,5})?");

    private final String token = new BigInteger(160, new SecureRandom()).toString(36);
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Map<String, Deque<Item>> series = new HashMap<>();
    private final Web web;
    private final Class<?> owner;
    private State latest = new State(0, new JsonObject());
    private boolean over;
    private volatile boolean visited;

    private Page(Web web, Class<?> owner, String... series) {
        this.web = web;
        this.owner = owner;
        for (String name : series) this.series.put(name, new ArrayDeque<>());
        web.add("/", "GET", this::serve);
    }

    /**
     * Opens the page.
     *
     * @param host one of this machine's addresses, or 0.0.0.0 for all of them
     * @param port 0 for any free one
     * @param owner the class that has the files beside it
     * @param series the lists of a state that are series
     * @throws IOException if the port is taken, or there is no such address
     */
    public static Page open(String host, int port, Class<?> owner, String... series) throws IOException {
        return new Page(Web.open(host, port), owner, series);
    }

    /** The address of the page. */
    public String url() {
        return web.url();
    }

    /** Host and port. */
    public String address() {
        return web.address();
    }

    /** Shows a new state: a record, which the scripts get as an object. */
    public void publish(Object state) {
        JsonObject json = new Gson().toJsonTree(state).getAsJsonObject();
        lock.lock();
        try {
            latest = new State(latest.version + 1, json);
            series.forEach((name, items) -> {
                for (JsonElement item : json.remove(name).getAsJsonArray()) items.add(new Item(latest.version, item));
                while (items.size() > KEPT) items.remove();
            });
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Waits for a state that is newer than this one, and adds the new items of all series; empty if there will be none. */
    private Optional<State> after(long seen) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (latest.version == seen && !over) changed.await();
            return latest.version == seen ? Optional.empty() : Optional.of(since(seen));
        } finally {
            lock.unlock();
        }
    }

    /** The latest state, with the items of all series that are newer than this version. */
    private State since(long seen) {
        lock.lock();
        try {
            JsonObject next = new JsonObject();
            latest.json.entrySet().forEach(field -> next.add(field.getKey(), field.getValue()));
            series.forEach((name, items) -> {
                JsonArray fresh = new JsonArray();
                items.stream().filter(item -> item.version > seen).forEach(item -> fresh.add(item.json));
                next.add(name, fresh);
            });
            return new State(latest.version, next);
        } finally {
            lock.unlock();
        }
    }

    /** Writes the page with its latest state as one file, which needs no server. */
    public void save(Path file) throws IOException {
        StringBuilder html = new StringBuilder();
        Matcher link = LINK.matcher(text("page/index.html").orElseThrow());
        while (link.find()) {
            byte[] content = text("page" + link.group()).orElseThrow().getBytes(StandardCharsets.UTF_8);
            String type = TYPES.getOrDefault(link.group(1), "").replace(" ", "");
            link.appendReplacement(
                    html, "data:" + type + ";base64," + Base64.getEncoder().encodeToString(content));
        }
        // Gson escapes angle brackets, so no name can end the element.
        String state =
                "<script id=\"saved\" type=\"application/json\">" + new Gson().toJson(since(0).json) + "</script>";
        Files.writeString(file, link.appendTail(html).toString().replace("</body>", state + "</body>"));
    }

    private void push(HttpExchange exchange) throws IOException {
        visited = true;
        exchange.getResponseHeaders().set("Content-Type", EVENTS);
        exchange.sendResponseHeaders(200, 0);
        try (OutputStream out = exchange.getResponseBody()) {
            Optional<State> next = after(0);
            while (next.isPresent()) {
                send(out, "data: " + next.get().json);
                next = after(next.get().version);
            }
            send(out, "event: over\ndata: {}");
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private static void send(OutputStream out, String event) throws IOException {
        out.write((event + "\n\n").getBytes(StandardCharsets.UTF_8));
        out.flush();
    }

    /** Serves a document beside the page. Its text is created for each request. */
    public void document(String path, String type, Supplier<String> text) {
        web.document(path, type, text);
    }

    /**
     * Handles the requests of buttons: POST to a path that begins like this, with the token that is part of the page.
     *
     * <p>Other web pages cannot send such requests. They cannot read the token, because browsers hide pages of other
     * origins. The browser sends the origin of the page, which must be this one. A page whose own host name was made to
     * resolve to this machine (DNS rebinding) is rejected by that name: this page is only ever opened by an IP address or
     * as localhost.
     */
    public void buttons(String path, Buttons buttons) {
        web.add(path, "POST", exchange -> {
            if (!isOfThisPage(exchange)) {
                String only = "allowed only from the live page, opened by IP address or as localhost";
                Web.answer(exchange, 403, only);
                return;
            }
            try {
                Answer answer = buttons.press(exchange.getRequestURI().getPath().substring(path.length()));
                Web.answer(exchange, answer.done() ? 200 : 409, answer.text());
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private boolean isOfThisPage(HttpExchange exchange) {
        String host = header(exchange, "Host");
        byte[] offered = header(exchange, "X-Holdfast-Token").getBytes(StandardCharsets.UTF_8);
        return NO_NAME.matcher(host).matches()
                && header(exchange, "Origin").equals("http://" + host)
                && MessageDigest.isEqual(offered, token.getBytes(StandardCharsets.UTF_8));
    }

    private static String header(HttpExchange exchange, String name) {
        return Optional.ofNullable(exchange.getRequestHeaders().getFirst(name)).orElse("");
    }

    private void serve(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        exchange.getResponseHeaders().set("Content-Security-Policy", POLICY);
        exchange.getResponseHeaders().set("Cache-Control", "no-store");
        if (path.equals("/events")) {
            if (exchange.getRequestMethod().equals("HEAD")) Web.answer(exchange, 200, EVENTS, "");
            else push(exchange);
            return;
        }
        Matcher file = FILE.matcher(path.equals("/") ? "/index.html" : path);
        String type = file.matches() ? TYPES.getOrDefault(file.group(1), "") : "";
        Optional<String> text = type.isEmpty() ? Optional.empty() : text("page" + file.group());
        if (text.isEmpty()) Web.answer(exchange, 404, "no such page");
        else Web.answer(exchange, 200, type, text.get());
    }

    private Optional<String> text(String file) throws IOException {
        for (Class<?> beside : List.of(owner, Page.class)) {
            try (InputStream in = beside.getResourceAsStream(file)) {
                if (in == null) continue;
                return Optional.of(new String(in.readAllBytes(), StandardCharsets.UTF_8).replace("@TOKEN@", token));
            }
        }
        return Optional.empty();
    }

    /** Waits until every visitor has the last state, at most a second, and ends the server. */
    @Override
    public void close() {
        lock.lock();
        try {
            over = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        web.close(visited ? 1 : 0);
    }
}
