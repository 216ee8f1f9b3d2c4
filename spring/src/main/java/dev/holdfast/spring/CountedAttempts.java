package dev.holdfast.spring;

import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;

/** Makes {@link RateLimited} count each attempt of a retry whose advice is inside the guard, as Resilience4j's and Spring Retry's are. */
final class CountedAttempts {

    private CountedAttempts() {}

    /** Adds the guard's advisor for attempts behind the proxy's innermost retry advice. */
    static void addTo(Advised proxy, GuardAdvisor guard) {
        if (proxy.isFrozen()) return;
        Advisor[] advisors = proxy.getAdvisors();
        for (int i = advisors.length - 1; i > proxy.indexOf(guard); i--)
            if (isRetry(advisors[i])) {
                proxy.addAdvisor(i + 1, guard.attempts());
                return;
            }
    }

    /** Spring, Spring Retry and Resilience4j share no type, and all are optional. */
    static boolean isRetry(Advisor advisor) {
        return advisor.getAdvice().toString().contains("Retry");
    }
}
