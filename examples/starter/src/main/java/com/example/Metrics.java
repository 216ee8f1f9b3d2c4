package com.example;

import com.sun.net.httpserver.HttpServer;
import dev.holdfast.Holdfast;
import dev.holdfast.counter.micrometer.CounterMeters;
import dev.holdfast.lock.micrometer.LockMeters;
import dev.holdfast.redis.micrometer.MeteredTransport;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Serves Holdfast's Micrometer meters to Prometheus, on a loopback port. Port 0 picks a free one. */
class Metrics implements AutoCloseable {

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final HttpServer server;

    Metrics(int port) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.createContext("/metrics", exchange -> {
            try (exchange) {
                exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
                exchange.sendResponseHeaders(200, 0);
                registry.scrape(exchange.getResponseBody());
            }
        });
        server.start();
    }

    Holdfast.Builder addTo(Holdfast.Builder builder) {
        return builder.listener(LockMeters.on(registry)) // locks and semaphores
                .listener(CounterMeters.on(registry))
                .transport(transport -> MeteredTransport.around(transport, registry));
    }

    String url() {
        return "http://localhost:" + server.getAddress().getPort() + "/metrics";
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
