package dev.holdfast.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import java.io.IOException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

@SuppressWarnings("StaticAssignmentOfThrowable") // constants whose stack traces nobody reads
class FailuresTest {

    private static final Throwable BUSY = BackendUnavailableException.transientFailure("busy", null);
    private static final Throwable REFUSED = BackendUnavailableException.permanentFailure("no permission", null);
    private static final Throwable LOST = new OutcomeUnknownException("no answer", null);
    private static final Throwable CLOSED = new IllegalStateException("the client is closed");

    private static RuntimeException thrown(Throwable failure) {
        RuntimeException direct = Failures.thrown(failure);
        assertThat(Failures.thrown(new CompletionException(failure)))
                .as("the same as of a dependent stage")
                .hasSameClassAs(direct)
                .hasMessage(direct.getMessage());
        return direct;
    }

    @Test
    void eachCallerGetsAFailureOfTheLibraryWithItsOwnStackTrace() {
        for (Throwable shared : new Throwable[] {BUSY, REFUSED, LOST, CLOSED}) {
            RuntimeException mine = thrown(shared);
            assertThat(mine)
                    .isNotSameAs(shared)
                    .hasSameClassAs(shared)
                    .hasMessage(shared.getMessage())
                    .hasCause(shared);
            assertThat(mine.getStackTrace())
                    .anyMatch(frame ->
                            frame.getMethodName().equals("eachCallerGetsAFailureOfTheLibraryWithItsOwnStackTrace"));
        }
        assertThat(((BackendUnavailableException) thrown(BUSY)).isTransient()).isTrue();
        assertThat(((BackendUnavailableException) thrown(REFUSED)).isTransient())
                .isFalse();
    }

    @Test
    void unexpectedExceptionsAreNotHiddenInOthers() {
        RuntimeException unexpected = new UnsupportedOperationException("this store keeps none");
        assertThat(thrown(unexpected)).isSameAs(unexpected);
        RuntimeException cancelled = new CancellationException("given up");
        assertThat(thrown(cancelled)).isSameAs(cancelled);
        assertThat(thrown(new IOException("disk full")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("disk full")
                .hasCauseInstanceOf(IOException.class);
    }

    @Test
    void onlyAnOutageMayPass() {
        assertThat(new Throwable[] {BUSY, REFUSED, LOST}).allMatch(Failures::isOutage);
        assertThat(new Throwable[] {BUSY, LOST}).allMatch(Failures::isTransient);
        assertThat(new Throwable[] {REFUSED, CLOSED, new IOException("disk full")})
                .noneMatch(Failures::isTransient);
        assertThat(new Throwable[] {CLOSED, new IOException("disk full")}).noneMatch(Failures::isOutage);
    }
}
