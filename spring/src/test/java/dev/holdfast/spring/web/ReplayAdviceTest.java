package dev.holdfast.spring.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.csp.sentinel.FakeSentinelAspect;
import dev.holdfast.lock.testing.Logs;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.After;
import org.aspectj.lang.annotation.AfterReturning;
import org.aspectj.lang.annotation.AfterThrowing;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.aspectj.lang.annotation.Before;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.aspectj.annotation.AspectJProxyFactory;
import org.springframework.context.support.GenericXmlApplicationContext;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Mono;

/** Which advice of an aspect runs on a replay. Only the class path of the tag "application" has AspectJ. */
@Tag("application")
@Tag("long")
class ReplayAdviceTest {

    private static final String PAY = "execution(* pay*(..))";

    private final List<String> events = new ArrayList<>();

    private static Payments advisedBy(Object... aspects) {
        AspectJProxyFactory factory = new AspectJProxyFactory(new Payments());
        for (Object aspect : aspects) factory.addAspect(aspect);
        return factory.getProxy();
    }

    private static void replay(Payments bean, String handler, Object user, boolean adviseReplays) {
        Method method = ClassUtils.getMethod(Payments.class, handler, Object.class);
        HandlerCall call = new HandlerCall(Attempt.refused(Problem.RUNNING), method, adviseReplays);
        assertThatThrownBy(() -> ReplayChecks.run(call, bean, method, new Object[] {user}))
                .isInstanceOf(user.equals("stranger") ? SecurityException.class : HandlerCall.Intercepted.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pay", "payLater"})
    void afterAdviceRunsOnlyInAnAspectThatWasEntered(String handler) {
        replay(advisedBy(new Binding(), new Mail()), handler, "customer", true);
        assertThat(events).containsExactly("bind customer", "unbind customer");
    }

    @Test
    void afterAdviceFollowsAroundAdvice() {
        replay(advisedBy(new Login()), "pay", "customer", true);
        assertThat(events).containsExactly("logout");
    }

    @Test
    void aRefusedReplayIsCleanedUpToo() {
        replay(advisedBy(new Binding(), new Login()), "pay", "stranger", true);
        assertThat(events).containsExactly("bind stranger", "unbind stranger");
    }

    @Test
    void afterAdviceThatThrowsChangesNoOutcomeAndIsLoggedOnce() {
        try (Logs logs = Logs.of("dev.holdfast.spring")) {
            replay(advisedBy(new Binding()), "pay", "customer", true);
            assertThat(logs.warnings()).isEmpty();
            for (String handler : List.of("payLater", "pay")) {
                replay(advisedBy(new Audit()), handler, "customer", true);
                replay(advisedBy(new Audit(), new Login()), handler, "stranger", true);
            }
            assertThat(logs.warnings()).singleElement().asString().contains("Audit", "IndexOutOfBoundsException");
        }
    }

    @Test
    void beforeAdviceThatDoesNotMatchThisCallDoesNotCount() {
        Payments bean = advisedBy(new Binding());
        replay(bean, "pay", "customer", true);
        events.clear();
        replay(bean, "pay", 42, true);
        assertThat(events).isEmpty();
    }

    @Test
    void withoutAdviseReplaysNoAspectRuns() {
        replay(advisedBy(new Binding(), new Login(), new Mail()), "pay", "customer", false);
        assertThat(events).isEmpty();
    }

    @Test
    void afterAdviceThatEnclosesItsBeforeAdviceRuns() {
        String xml = """
                <beans xmlns="http://www.springframework.org/schema/beans" xmlns:aop="http://www.springframework.org/schema/aop">
                  <aop:config>
                    <aop:aspect ref="binding">
                      <aop:before method="bind" pointcut="execution(* pay(..)) and args(user)"/>
                      <aop:after method="unbind" pointcut="execution(* pay(..)) and args(user)"/>
                    </aop:aspect>
                  </aop:config>
                </beans>
                """;
        try (GenericXmlApplicationContext context = new GenericXmlApplicationContext()) {
            context.setValidating(false);
            context.load(new ByteArrayResource(xml.getBytes(UTF_8)));
            context.registerBean("binding", Binding.class, () -> new Binding());
            context.registerBean(Payments.class);
            context.refresh();
            replay(context.getBean(Payments.class), "pay", "customer", true);
        }
        assertThat(events).containsExactly("bind customer", "unbind customer");
    }

    @Test
    void alibabaSentinelAndAnAfterOnlyAspectSeeOnlyTheFirstCall() {
        Payments bean = advisedBy(new FakeSentinelAspect(events), new Mail());
        assertThat(bean.pay("customer")).isEqualTo("paid by customer");
        replay(bean, "pay", "customer", true);
        assertThat(events).containsExactly("breaker", "mail");
    }

    public static class Payments {

        public String pay(Object user) {
            return "paid by " + user;
        }

        public Mono<String> payLater(Object user) {
            return Mono.just(pay(user));
        }
    }

    @Aspect
    class Binding {

        @Before(PAY + " && args(user)")
        void bind(String user) {
            events.add("bind " + user);
        }

        @After(PAY + " && args(user)")
        void unbind(Object user) {
            events.add("unbind " + user);
        }

        @AfterReturning(PAY)
        void returned() {
            events.add("returned");
        }

        @AfterThrowing(PAY)
        void threw() {
            events.add("threw");
        }
    }

    @Aspect
    class Login {

        @Around(PAY)
        Object check(ProceedingJoinPoint call) throws Throwable {
            if (call.getArgs()[0].equals("stranger")) throw new SecurityException();
            return call.proceed();
        }

        @After(PAY)
        void logout() {
            events.add("logout");
        }
    }

    /** Relies on an outcome, which a replay does not have. */
    @Aspect
    class Audit {

        private final List<String> outcomes = new ArrayList<>();

        @Before(PAY)
        void begin() {
            outcomes.clear();
        }

        @AfterReturning(PAY)
        void returned() {
            outcomes.add("returned");
        }

        @AfterThrowing(PAY)
        void threw() {
            outcomes.add("threw");
        }

        @After(PAY)
        void write() {
            events.add(outcomes.get(0));
        }
    }

    @Aspect
    class Mail {

        @After(PAY)
        void send() {
            events.add("mail");
        }
    }
}
