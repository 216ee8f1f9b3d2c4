package dev.holdfast.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.ServerErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** What a server's answer is worth if it does not tell its role. */
class RoleCheckTest implements CommandConnection {

    private final List<CompletableFuture<List<String>>> questions = new ArrayList<>();
    private final RoleCheck role = new RoleCheck(this, new VirtualTime());

    private CompletableFuture<String> grant() {
        return role.guard(() -> CompletableFuture.completedFuture("granted"), false)
                .toCompletableFuture();
    }

    @Test
    void aSilentServerIsNoPrimaryAndIsAskedAgain() {
        CompletableFuture<String> first = grant();
        questions.get(0).completeExceptionally(new OutcomeUnknownException("no answer", null));
        assertThatThrownBy(() -> first.getNow("")).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(role.isPrimary()).isFalse();

        CompletableFuture<String> second = grant();
        questions.get(1).complete(List.of("role", "master"));
        assertThat(second).isCompletedWithValue("granted");
        assertThat(role.isPrimary()).isTrue();
    }

    @Test
    void aServerThatDoesNotKnowTheQuestionCanBeUsed() {
        CompletableFuture<String> answer = grant();
        questions.get(0).completeExceptionally(ServerErrors.classify("ERR unknown command 'HELLO'"));
        assertThat(answer).isCompletedWithValue("granted");
    }

    @Override
    public CompletionStage<List<String>> command(List<String> parts) {
        CompletableFuture<List<String>> question = new CompletableFuture<>();
        questions.add(question);
        return question;
    }

    @Override
    public boolean isUp() {
        return true;
    }

    @Override
    public void drop() {}

    @Override
    public void close() {}
}
