package dev.holdfast.examples.spring;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.holdfast.rig.ChildJvm;
import dev.holdfast.rig.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** A JVM that runs the shop with the profile {@code production}. */
final class ProductionInstance implements AutoCloseable {

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final int port = Ports.free();
    private final int managementPort = Ports.free();
    private final Path log;
    private final ChildJvm jvm;

    ProductionInstance(Path folder, Map<String, String> variables) throws IOException {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("SERVER_PORT", Integer.toString(port));
        environment.put("MANAGEMENT_PORT", Integer.toString(managementPort));
        environment.put("SERVER_ADDRESS", "127.0.0.1");
        environment.put("MANAGEMENT_SERVER_ADDRESS", "127.0.0.1");
        log = folder.resolve("shop-" + port + ".log");
        jvm = ChildJvm.start(
                log, environment, ChildJvm.SHORT_LIVED, ShopApplication.class, "--spring.profiles.active=production");
        jvm.listen(System.out::println, () -> {});
    }

    HttpResponse<String> actuator(String path) throws IOException, InterruptedException {
        if (!jvm.isAlive()) throw new AssertionError("the instance has exited: " + Files.readString(log));
        URI uri = URI.create("http://127.0.0.1:" + managementPort + "/actuator/" + path);
        return HTTP.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }

    /** Uploads one price, and returns the status. */
    int upload(int supplier) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/imports/" + supplier))
                .POST(BodyPublishers.ofString("pen 2"))
                .build();
        return HTTP.send(request, BodyHandlers.discarding()).statusCode();
    }

    Upload beginUpload(int supplier) throws IOException {
        return new Upload(new Socket(InetAddress.getLoopbackAddress(), port), supplier);
    }

    /** Sends SIGTERM. */
    void terminate() {
        ProcessHandle.of(jvm.pid()).orElseThrow().destroy();
    }

    boolean isAlive() {
        return jvm.isAlive();
    }

    @Override
    public void close() {
        jvm.kill();
    }

    /** A request that lasts until it is finished. */
    static final class Upload implements AutoCloseable {

        private final Socket socket;

        private Upload(Socket socket, int supplier) throws IOException {
            this.socket = socket;
            write("POST /imports/" + supplier + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
                    + "Content-Type: text/plain\r\nTransfer-Encoding: chunked\r\n\r\n");
            sendPrice();
        }

        /** Also keeps the server's read from timing out. */
        void sendPrice() throws IOException {
            write("6\r\npen 2\n\r\n");
        }

        /** Returns the response with its status line. */
        String finish() throws IOException {
            write("0\r\n\r\n");
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }

        private void write(String text) throws IOException {
            socket.getOutputStream().write(text.getBytes(US_ASCII));
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
