package dev.holdfast.spring.slice;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.Lease;
import dev.holdfast.spring.BusyException;
import dev.holdfast.spring.HoldfastMethods;
import dev.holdfast.spring.Idempotent;
import dev.holdfast.spring.Locked;
import dev.holdfast.spring.OnBusy;
import java.io.File;
import java.lang.annotation.Annotation;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.description.annotation.AnnotationDescription;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.MvcResult;
import org.springframework.test.web.servlet.RequestBuilder;
import org.springframework.test.web.servlet.request.MockMvcRequestBuilders;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** The tests that users write: slices, MockMvc, {@code WebTestClient} and mocks. Runs on the class path of ApplicationTest. */
@Tag("application")
@Tag("long")
class SlicesTest {

    private static final String KEY = "Idempotency-Key";

    private TestContextManager manager;

    /** Spring Boot 3 and 4 have these annotations in different packages. */
    private enum Slice {
        MVC("test.autoconfigure.web.servlet.WebMvcTest", "webmvc.test.autoconfigure.WebMvcTest"),
        FLUX("test.autoconfigure.web.reactive.WebFluxTest", "webflux.test.autoconfigure.WebFluxTest"),
        JPA("test.autoconfigure.orm.jpa.DataJpaTest", "data.jpa.test.autoconfigure.DataJpaTest");

        final String annotation;

        Slice(String boot3, String boot4) {
            annotation = "org.springframework.boot."
                    + (SpringBootVersion.getVersion().startsWith("3.") ? boot3 : boot4);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @AutoConfigurationPackage
    @Import(Payments.class)
    static class Application {}

    @RestController
    static class Payments {
        private final AtomicInteger runs = new AtomicInteger();

        @PostMapping("/pay")
        @Idempotent
        public String pay() {
            return "payment " + runs.incrementAndGet();
        }

        @PostMapping("/later")
        @Idempotent
        public CompletableFuture<String> later() {
            return CompletableFuture.supplyAsync(this::pay);
        }

        @PostMapping("/locked")
        @Locked(value = "a", onBusy = OnBusy.THROW)
        public String locked() {
            return "ran";
        }
    }

    /** As in the manual. */
    @TestConfiguration
    @Import(HoldfastMethods.class)
    static class InMemory {
        @Bean
        Holdfast holdfast() {
            return Holdfast.inMemory();
        }
    }

    @ContextConfiguration(classes = Application.class)
    @TestPropertySource(
            properties = {
                "spring.main.banner-mode=off",
                "logging.threshold.console=off",
                "spring.autoconfigure.exclude=org.springframework.boot.autoconfigure.security.servlet.SecurityAutoConfiguration,"
                        + "org.springframework.boot.autoconfigure.security.reactive.ReactiveSecurityAutoConfiguration"
            })
    static class Plain {}

    @Import(InMemory.class)
    static class TurnedOn extends Plain {}

    static class Mocked extends Plain {
        @MockitoBean
        Holdfast holdfast;
    }

    @Import(InMemory.class)
    static class TurnedOnAndMocked extends Mocked {}

    /** Starts the context of a generated subclass with the slice's annotation. Spring reads its class file. */
    private ApplicationContext start(Slice slice, Class<?> test) throws Exception {
        String name = test.getPackageName() + "." + test.getSimpleName() + slice;
        new ByteBuddy()
                .subclass(test)
                .name(name)
                .annotateType(AnnotationDescription.Builder.ofType(
                                Class.forName(slice.annotation).asSubclass(Annotation.class))
                        .build())
                .make()
                .saveIn(new File(
                        test.getProtectionDomain().getCodeSource().getLocation().toURI()));
        manager = new TestContextManager(Class.forName(name));
        return manager.getTestContext().getApplicationContext();
    }

    @AfterEach
    void close() {
        manager.getTestContext().markApplicationContextDirty(null);
    }

    /** By reflection, because the methods of the builders have other signatures in Spring 6. */
    private static MvcResult send(MockMvc mvc, String factory, String path, String... files) throws Exception {
        RequestBuilder builder = (RequestBuilder)
                MockMvcRequestBuilders.class.getMethod(factory, URI.class).invoke(null, URI.create(path));
        builder.getClass().getMethod("header", String.class, Object[].class).invoke(builder, KEY, new Object[] {factory
        });
        for (String file : files)
            builder.getClass()
                    .getMethod("file", String.class, byte[].class)
                    .invoke(builder, "file", file.getBytes(UTF_8));
        MvcResult result = mvc.perform(builder).andReturn();
        return result.getRequest().isAsyncStarted()
                ? mvc.perform(MockMvcRequestBuilders.asyncDispatch(result)).andReturn()
                : result;
    }

    private static String post(MockMvc mvc, String path) throws Exception {
        return send(mvc, "post", path).getResponse().getContentAsString();
    }

    @Test
    void aWebSliceIgnoresTheAnnotationsEvenWithAMockClient() throws Exception {
        MockMvc mvc = start(Slice.MVC, Mocked.class).getBean(MockMvc.class);
        assertThat(List.of(post(mvc, "/pay"), post(mvc, "/pay"), post(mvc, "/locked")))
                .containsExactly("payment 1", "payment 2", "ran");
    }

    @Test
    void mockMvcGetsReplaysAndStatuses() throws Exception {
        ApplicationContext context = start(Slice.MVC, TurnedOn.class);
        MockMvc mvc = context.getBean(MockMvc.class);
        for (int i = 0; i < 2; i++) {
            assertThat(post(mvc, "/pay")).isEqualTo("payment 1");
            assertThat(post(mvc, "/later")).isEqualTo("payment 2");
            assertThat(send(mvc, "multipart", "/pay", "one").getResponse().getContentAsString())
                    .isEqualTo("payment 3");
        }
        assertThat(send(mvc, "multipart", "/pay", "two").getResponse().getStatus())
                .isEqualTo(422);
        Lease held = context.getBean(Holdfast.class).lock("a").acquire();
        assertThat(send(mvc, "post", "/locked").getResponse().getStatus()).isEqualTo(409);
        held.release();
    }

    @Test
    void webTestClientGetsReplays() throws Exception {
        WebTestClient client = start(Slice.FLUX, TurnedOn.class)
                .getBean(WebTestClient.class)
                .mutate()
                .responseTimeout(Duration.ofMinutes(1))
                .build();
        for (int i = 0; i < 2; i++)
            client.post()
                    .uri("/pay")
                    .header(KEY, "k")
                    .exchange()
                    .expectBody(String.class)
                    .isEqualTo("payment 1");
    }

    @Test
    void aMockClientStartsAndAGuardedCallNamesIt() throws Exception {
        MockMvc mvc = start(Slice.MVC, TurnedOnAndMocked.class).getBean(MockMvc.class);
        for (String path : List.of("/pay", "/locked"))
            assertThatThrownBy(() -> post(mvc, path)).hasMessageContaining("mock of Holdfast");
    }

    @Test
    void aJpaSliceIgnoresTheAnnotations() throws Exception {
        ApplicationContext context = start(Slice.JPA, Plain.class);
        assertThat(context.getBeansOfType(Holdfast.class)).isEmpty();
        assertThat(context.getBean(Payments.class).locked()).isEqualTo("ran");
    }

    @Test
    void aJpaSliceLocksOnceTurnedOn() throws Exception {
        ApplicationContext context = start(Slice.JPA, TurnedOn.class);
        Lease held = context.getBean(Holdfast.class).lock("a").acquire();
        assertThatThrownBy(context.getBean(Payments.class)::locked).isInstanceOf(BusyException.class);
        held.release();
    }
}
