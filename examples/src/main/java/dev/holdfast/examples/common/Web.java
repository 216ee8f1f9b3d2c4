package dev.holdfast.examples.common;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** A small web server. It starts as many threads as there are concurrent requests. */
public final class Web implements AutoCloseable {

    /** Handles one request; the response has no body. */
    @FunctionalInterface
    public interface Handler {
        void handle() throws Exception;
    }

    private static final int BACKLOG = 512;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;

    private Web(HttpServer server) {
        this.server = server;
        server.setExecutor(threads);
        server.start();
    }

    /**
     * Opens a server without pages.
     *
     * @param host one of this machine's addresses, or 0.0.0.0 for all of them
     * @param port 0 for any free one
     * @throws IOException if the port is taken, or there is no such address
     */
    public static Web open(String host, int port) throws IOException {
        return new Web(HttpServer.create(new InetSocketAddress(InetAddress.getByName(host), port), BACKLOG));
    }

    /** Opens a server on 127.0.0.1 whose every path has this handler. If the handler fails, the response has status 500. */
    public static Web serve(Handler handler) throws IOException {
        Web web = open("127.0.0.1", 0);
        web.add("/", "GET", exchange -> {
            int status = 204;
            try {
                handler.handle();
            } catch (Exception failure) {
                status = 500;
            }
            exchange.sendResponseHeaders(status, -1);
        });
        return web;
    }

    /**
     * Serves all paths that begin like this, unless another one does that is longer.
     *
     * @param method POST, or GET, which includes HEAD; others are refused
     */
    public void add(String path, String method, HttpHandler handler) {
        server.createContext(path, exchange -> {
            try (exchange) {
                String asked = exchange.getRequestMethod();
                if (asked.equals(method) || (asked.equals("HEAD") && method.equals("GET"))) {
                    handler.handle(exchange);
                } else {
                    exchange.getResponseHeaders().set("Allow", method);
                    answer(exchange, 405, "only " + method);
                }
            }
        });
    }

    /** Serves a document at exactly this path. Its text is created for each request. */
    public void document(String path, String type, Supplier<String> text) {
        add(path, "GET", exchange -> {
            if (exchange.getRequestURI().getPath().equals(path)) answer(exchange, 200, type, text.get());
            else answer(exchange, 404, "no such page");
        });
    }

    /** Host and port. */
    public String address() {
        InetAddress host = server.getAddress().getAddress();
        String name = host.isAnyLocalAddress() ? "127.0.0.1" : host.getHostAddress();
        return (name.indexOf(':') < 0 ? name : '[' + name + ']')
                + ':'
                + server.getAddress().getPort();
    }

    /** The address of the first page. */
    public String url() {
        return "http://" + address() + '/';
    }

    /** Answers with this text, or for HEAD with its length. */
    public static void answer(HttpExchange exchange, int status, String type, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", type);
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.getResponseHeaders().set("Content-Length", Integer.toString(body.length));
            exchange.sendResponseHeaders(status, -1);
            return;
        }
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    /** Answers with a line that is no page. */
    public static void answer(HttpExchange exchange, int status, String line) throws IOException {
        answer(exchange, status, "text/plain; charset=utf-8", line + '\n');
    }

    /** Requests a page. */
    public static void get(String url) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection();
        try (InputStream body = connection.getInputStream()) {
            body.readAllBytes();
        }
    }

    @Override
    public void close() {
        close(0);
    }

    /** @param seconds to wait at most for answers that are under way */
    void close(int seconds) {
        server.stop(seconds);
        threads.shutdownNow();
    }
}
