package dev.holdfast.counter.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.spi.RateStore.Span;
import dev.holdfast.counter.spi.RateStore.Taken;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReturnBatcherTest {

    private record Request(List<String> args, CompletableFuture<List<String>> reply) {}

    private final List<Request> sent = new ArrayList<>();
    private final ReturnBatcher batcher = new ReturnBatcher((name, args) -> {
        Request request = new Request(args, new CompletableFuture<>());
        sent.add(request);
        return request.reply();
    });

    private List<CompletableFuture<Boolean>> giveBack(String name, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> batcher.giveBack(name, new Taken(0, Span.ZERO, "before" + i, "after" + i))
                        .toCompletableFuture())
                .toList();
    }

    @Test
    void manyReturnsAreSentOnceInBoundedBatchesEvenIfRequestsFail() {
        var results = giveBack("r", 1_100);
        for (int i = 0; i < sent.size(); i++)
            sent.get(i).reply().completeExceptionally(new IllegalStateException("lost"));
        assertThat(sent.stream().map(request -> request.args().size() / 2)).containsExactly(1, 1, 1, 1, 500, 500, 96);
        assertThat(sent.stream().flatMap(request -> request.args().stream())).doesNotHaveDuplicates();
        assertThat(results).allMatch(CompletableFuture::isCompletedExceptionally);

        sent.clear();
        giveBack("r", 4);
        assertThat(sent).hasSize(4);
    }

    @Test
    void aFlushSendsTheQueueAndEachReturnGetsItsOwnVerdict() {
        var results = giveBack("r", 6);
        batcher.flush("r");
        sent.get(4).reply().complete(List.of("left", "given"));
        assertThat(results.get(4)).isCompletedWithValue(false);
        assertThat(results.get(5)).isCompletedWithValue(true);
    }

    @Test
    void anotherNameDoesNotWait() {
        giveBack("r", 6);
        giveBack("other", 1);
        assertThat(sent).hasSize(5);
    }
}
