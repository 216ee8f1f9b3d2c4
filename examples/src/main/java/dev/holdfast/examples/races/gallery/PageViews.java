package dev.holdfast.examples.races.gallery;

import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.examples.common.Web;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A web server in each JVM. The threads are the visitors, and each of them visits the servers in turn. */
@Card(
        name = "page-views",
        title = "several web servers count the views of one page",
        trouble = "Each request reads the count, adds one and writes it back, so two concurrent requests add only one.",
        cure = "The counter increments atomically in Redis and returns the exact number of this view.")
final class PageViews implements Race {

    private final List<Web> servers = new ArrayList<>();

    @Override
    public void open(Place here) throws IOException {
        AtomicCounter views = here.counter("views");
        serve(here, "naive", () -> viewedNaively(here, views));
        serve(here, "remedy", () -> viewed(views));
    }

    private void serve(Place here, String page, Web.Handler handler) throws IOException {
        Web server = Web.serve(handler);
        servers.add(server);
        here.publish(page + here.worker(), server.url());
    }

    private static void viewedNaively(Place here, AtomicCounter views) throws InterruptedException {
        long before = views.get();
        here.gap();
        // naive: another request may have read the same number
        views.set(before + 1);
    }

    private static void viewed(AtomicCounter views) {
        // remedy: an atomic increment in Redis
        views.increment();
    }

    @Override
    public void naive(Place here) throws IOException {
        visit(here, "naive");
    }

    @Override
    public void remedy(Place here) throws IOException {
        visit(here, "remedy");
    }

    private static void visit(Place here, String page) throws IOException {
        long server = 1 + here.attempt() % here.workers();
        Web.get(here.find(page + server));
    }

    @Override
    public Verdict judge(Place here, Tally done) {
        long views = here.counter("views").get();
        return Verdict.compare(done.attempts(), views, views + " views counted");
    }

    @Override
    public void close() {
        servers.forEach(Web::close);
    }
}
