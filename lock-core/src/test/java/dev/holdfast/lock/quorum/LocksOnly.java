package dev.holdfast.lock.quorum;

import java.util.Map;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/** Skips tests of a lock contract that use a feature which a quorum refuses, recognised by the text of the refusal. */
final class LocksOnly implements ExecutionCondition, TestExecutionExceptionHandler {

    private static final String REFUSAL = "a quorum keeps locks, not ";

    private static final Map<String, String> OTHERWISE = Map.of(
            "aGrantByMessageIsReported",
            "a message is a hint to ask",
            "aPlainLockRunsOneWorkAtATime",
            "a quorum has no plain locks");

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        String why = context.getTestMethod()
                .map(method -> OTHERWISE.get(method.getName()))
                .orElse(null);
        return why == null ? ConditionEvaluationResult.enabled("a lock's") : ConditionEvaluationResult.disabled(why);
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        for (Throwable each = failure; each != null; each = each.getCause())
            if (each instanceof UnsupportedOperationException
                    && String.valueOf(each.getMessage()).startsWith(REFUSAL))
                throw new TestAbortedException(each.getMessage());
        throw failure;
    }
}
