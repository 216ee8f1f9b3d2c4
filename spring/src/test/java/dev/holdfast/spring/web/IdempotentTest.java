package dev.holdfast.spring.web;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.Codec;
import dev.holdfast.counter.idempotency.IdempotencyGuard;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.testing.TestServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.util.ClassUtils;

/** The same application on a real server of Spring MVC and of WebFlux. */
@ParameterizedClass(name = "{0}")
@ValueSource(strings = {"servlet", "reactive"})
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // reading a stream has no timeout of its own
@Tag("long")
class IdempotentTest {

    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String[] FORM = {"Content-Type", "application/x-www-form-urlencoded"};
    private static final String REPLAYED = "Idempotent-Replayed";

    private static final List<String> SECURITY = List.of(
            "org.springframework.boot.autoconfigure.security.servlet.SecurityAutoConfiguration",
            "org.springframework.boot.autoconfigure.security.reactive.ReactiveSecurityAutoConfiguration",
            "org.springframework.boot.actuate.autoconfigure.security.servlet.ManagementWebSecurityAutoConfiguration",
            "org.springframework.boot.actuate.autoconfigure.security.reactive.ReactiveManagementWebSecurityAutoConfiguration");

    private static final String JPA = "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration";

    private static TestServer redis;
    private static ConfigurableApplicationContext application;
    private static ConfigurableApplicationContext bank;
    private static IdempotencyGuard<String> olderVersion;

    @Parameter
    String stack;

    /** Of this test's runs, in its paths. */
    private final String name = UUID.randomUUID().toString();

    @BeforeParameterizedClassInvocation
    static void start(String stack) {
        redis = TestServer.start();
        olderVersion = redis.anotherProcess().idempotency(Codec.text());
        application = run(stack, "shop");
        bank = run(stack, "bank");
    }

    private static ConfigurableApplicationContext run(String stack, String name) {
        SpringApplication shop = new SpringApplication(Shop.class);
        shop.addInitializers((GenericApplicationContext context) -> {
            context.registerBean(Holdfast.class, redis::anotherProcess);
            if (stack.equals("reactive")) context.registerBean(netty());
        });
        if (name.equals("bank")) shop.setDefaultProperties(Map.of("holdfast.advise-replays", "false"));
        return shop.run(
                "--server.port=0",
                "--server.address=127.0.0.1",
                "--server.http2.enabled=true",
                "--server.shutdown=immediate",
                "--spring.main.banner-mode=off",
                // On Spring Boot 3 these are on the class path, and would require a login.
                "--spring.autoconfigure.exclude=" + String.join(",", SECURITY) + "," + JPA,
                "--spring.data.jpa.repositories.enabled=false",
                "--spring.application.name=" + name,
                "--spring.servlet.multipart.max-file-size=1KB",
                "--spring.webflux.multipart.max-parts=2",
                "--spring.http.codecs.max-in-memory-size=4KB",
                "--spring.main.web-application-type=" + stack);
    }

    /** Otherwise Tomcat would serve WebFlux too. Spring Boot 4 has moved the class. */
    private static Class<?> netty() {
        String home = SpringBootVersion.getVersion().startsWith("3.") ? "web.embedded" : "reactor";
        return ClassUtils.resolveClassName(
                "org.springframework.boot." + home + ".netty.NettyReactiveWebServerFactory", null);
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        application.close();
        bank.close();
        redis.close();
    }

    private static int port(ConfigurableApplicationContext of) {
        return of.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    /** The path gets this test's name as its last segment. */
    private HttpRequest.Builder request(String target, String body, String... headers) {
        String path = target.replaceFirst("(\\?|$)", "/" + name + "$1");
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(application) + path))
                .timeout(Duration.ofSeconds(60))
                .POST(HttpRequest.BodyPublishers.ofString(body));
        return headers.length == 0 ? request : request.headers(headers);
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest.Builder keyed(String target, String body, String... headers) {
        return request(target, body, headers).header("Idempotency-Key", "k");
    }

    private HttpResponse<String> post(String target, String body, String... headers) throws Exception {
        return send(keyed(target, body, headers));
    }

    private HttpResponse<String> withKey(String key) throws Exception {
        return send(request("/pay", "", "Idempotency-Key", key));
    }

    private static HttpResponse<String> get(String target) throws Exception {
        return send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(application) + target)));
    }

    private int runs() {
        return Shop.RUNS.getOrDefault(name, 0);
    }

    private CompletableFuture<String> work() {
        await().pollInterval(Duration.ofMillis(10)).until(() -> Shop.LATE.containsKey(name));
        return Shop.LATE.remove(name);
    }

    /** Retries as a client does while it is told to. */
    private static HttpResponse<String> settled(Callable<HttpResponse<String>> retry) {
        return await().pollInterval(Duration.ofMillis(20))
                .until(
                        retry,
                        response -> response.headers().firstValue("Retry-After").isEmpty());
    }

    private static void assertReplays(HttpResponse<String> again, HttpResponse<String> first) {
        assertThat(first.headers().firstValue(REPLAYED)).isEmpty();
        assertThat(again.headers().firstValue(REPLAYED)).hasValue("true");
        assertThat(again.statusCode()).isEqualTo(first.statusCode());
        assertThat(again.body()).isEqualTo(first.body());
        for (String header : List.of("Content-Type", "Location", "X-Note"))
            assertThat(again.headers().allValues(header))
                    .isEqualTo(first.headers().allValues(header));
    }

    private static void assertProblem(HttpResponse<String> response, int status) {
        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.headers().firstValue("Content-Type")).hasValue("application/problem+json");
        assertThat(response.body()).contains("\"type\":\"about:blank\"", "\"status\":" + status, "\"detail\":\"");
    }

    private boolean isMvc() {
        return stack.equals("servlet");
    }

    // What frees a key

    @ParameterizedTest
    @ValueSource(strings = {"/pay", "/declined", "/void", "/limited", "/refreshed"})
    void whateverTheMethodReturnsIsReplayed(String path) throws Exception {
        HttpResponse<String> first = post(path, "12 euros");
        assertReplays(post(path, "12 euros"), first);
        assertThat(runs()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/lazy", "/lazy-mono", "/final/lazy"})
    void aResponseThatCannotBeWrittenDoesNotFreeTheKey(String path) throws Exception {
        assertThat(post(path, "").statusCode()).isEqualTo(500);
        assertProblem(post(path, ""), 500);
        assertThat(runs()).isEqualTo(1);
    }

    @Test
    void anUnacceptableResponseDoesNotFreeTheKey() throws Exception {
        assertThat(post("/receipt", "", "Accept", "image/png").statusCode()).isEqualTo(406);
        assertProblem(post("/receipt", "", "Accept", "application/json"), 406);
        assertThat(runs()).isEqualTo(1);
    }

    @Test
    void aDenialAfterTheMethodDoesNotFreeTheKey() throws Exception {
        HttpResponse<String> first = post("/denied-after", "");
        assertThat(first.statusCode()).isEqualTo(403);
        assertReplays(post("/denied-after", ""), first);
        assertThat(runs()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/fails",
                "/fails-mono",
                "/fails-entity",
                "/fails-future",
                "/fails-commit",
                "/fails-commit-mono",
                "/fails-rollback",
                "/fails-rollback-mono",
                "/fails-after-read",
                "/fails-after-read-mono",
                "/forgiving/fails",
                "/final/fails",
                "/final/fails-mono"
            })
    void aMethodThatThrewRunsAgain(String path) throws Exception {
        assertThat(post(path, "").statusCode()).isEqualTo(path.startsWith("/forgiving") ? 200 : 500);
        HttpResponse<String> second = post(path, "");
        assertThat(second.body()).isEqualTo("done");
        int handled = Shop.RUNS.getOrDefault("sorry", 0);
        assertReplays(post(path, ""), second);
        assertThat(runs()).isEqualTo(2);
        assertThat(Shop.RUNS.getOrDefault("sorry", 0))
                .as("a replay is no exception")
                .isEqualTo(handled);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/after-commit",
                "/checked",
                "/checked-mono",
                "/recorded/mono?checked=true",
                "/booked",
                "/booked-mono",
                "/timed-out-booking",
                "/booked-twice",
                "/booked-twice-mono"
            })
    void aFailureAfterACommitDoesNotFreeTheKey(String path) throws Exception {
        assertThat(post(path, "").statusCode()).isEqualTo(500);
        assertProblem(post(path, ""), 500);
        assertThat(runs()).isEqualTo(1);
    }

    @Test
    void aTimedOutGatewayIsChargedOnce() throws Exception {
        assertThat(post("/timed-out-charge", "").statusCode()).isEqualTo(500);
        assertProblem(post("/timed-out-charge", ""), 500);
        assertThat(runs()).isEqualTo(1);
    }

    @Test
    void theWarningDoesNotCallACancelledCallATransaction() throws Exception {
        try (Logs logs = Logs.of("dev.holdfast.spring")) {
            assertThat(post("/timed-out-booking", "").statusCode()).isEqualTo(500);
            assertThat(logs.warnings())
                    .filteredOn(line -> line.contains("may have written"))
                    .singleElement()
                    .asString()
                    .contains("the cancelled call", "bookSlowly", "cache()")
                    .doesNotContain("the transaction");
        }
    }

    @Test
    void aTimedOutReadLeavesTheKeyFree() throws Exception {
        for (int i = 0; i < 2; i++)
            assertThat(post("/timed-out-read", "").statusCode()).isEqualTo(500);
        assertThat(runs()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/unknown-commit", "/lost-commit", "/lost-commit-mono", "/lost-commit-retried"})
    void aCommitWithAnUnknownOutcomeDoesNotFreeTheKey(String path) throws Exception {
        assertThat(post(path, "").statusCode()).isEqualTo(500);
        assertProblem(post(path, ""), 500);
        assertThat(runs()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"wrap", "error", "handled", "mono"})
    void aTransactionThatRecordsTheFailureLeavesTheKeyFree(String how) throws Exception {
        assertThat(post("/recorded/" + how, "").body()).isNotEqualTo("done");
        assertThat(post("/recorded/" + how, "").body()).isEqualTo("done");
    }

    @ParameterizedTest
    @ValueSource(strings = {"fallback", "proceed", "retry"})
    void adviceThatCommitsAndReturnsASuccessIsReplayed(String how) throws Exception {
        HttpResponse<String> first = post("/recorded/" + how, "");
        assertReplays(post("/recorded/" + how, ""), first);
    }

    @ParameterizedTest
    @ValueSource(strings = {"retry", "proceed"})
    void commitsCountAgainWhenRetryAdviceReentersTheMethod(String how) throws Exception {
        assertThat(post("/second-run-books/" + how, "").statusCode()).isEqualTo(500);
        assertProblem(post("/second-run-books/" + how, ""), 500);
        assertThat(runs()).isEqualTo(2);
    }

    @Test
    void aStoredErrorIsLoggedAndInvitesNoRetry() throws Exception {
        try (Logs logs = Logs.of("dev.holdfast.spring")) {
            assertThat(post("/throttled?write=false", "").headers().firstValue("Retry-After"))
                    .hasValue("3");
            for (int i = 0; i < 2; i++) {
                HttpResponse<String> error = post("/throttled?write=true", "");
                assertProblem(error, 429);
                assertThat(error.headers().firstValue("Retry-After")).isEmpty();
            }
            assertThat(logs.warnings()).singleElement().asString().contains("Ledger.book", "readOnly = true");
        }
        assertThat(runs()).isEqualTo(1);
    }

    @Test
    void anAspectThatFailsAfterTheMethodDoesNotFreeTheKey() throws Exception {
        assertThat(post("/notified", "").statusCode()).isEqualTo(500);
        assertProblem(post("/notified", ""), 500);
        assertThat(runs()).isEqualTo(1);
    }

    @Test
    void aMethodThatNeverBeganLeavesItsKeyFree() throws Exception {
        assertThat(post("/receipt?count=many", "").statusCode()).isEqualTo(400);
        assertThat(post("/receipt?count=2", "").body()).isEqualTo("{\"number\":2}");
    }

    @Test
    void aRetryDuringTheFirstRequestIsRefused() throws Exception {
        var first = CLIENT.sendAsync(keyed("/late", "").build(), HttpResponse.BodyHandlers.ofString());
        CompletableFuture<String> work = work();
        HttpResponse<String> second = post("/late", "");
        assertProblem(second, 409);
        assertThat(second.headers().firstValue("Retry-After")).hasValue("1");
        work.complete("paid late");
        assertThat(first.get().body()).isEqualTo("paid late");
        assertReplays(post("/late", ""), first.get());
    }

    /** Resets an HTTP/2 stream while its method is at work, and returns that work when the server has noticed. */
    private CompletableFuture<String> cancelledOverHttp2(String target) throws Exception {
        HttpClient client = HttpClient.newHttpClient();
        HttpRequest upgrade = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(application) + "/service"))
                .build();
        assertThat(client.send(upgrade, HttpResponse.BodyHandlers.discarding()).version())
                .isEqualTo(HttpClient.Version.HTTP_2);
        var first = client.sendAsync(keyed(target, "").build(), HttpResponse.BodyHandlers.discarding());
        CompletableFuture<String> work = work();
        if (isMvc()) await().until(() -> Shop.ASYNC.containsKey(name));
        first.cancel(true);
        await().pollInterval(Duration.ofMillis(10)).until(() -> Shop.GONE.containsKey(name));
        return work;
    }

    @ParameterizedTest
    @ValueSource(strings = {"/late", "/forgiving/late", "/deferred?timeout=60000"})
    void theResultOfACancelledRequestIsStored(String target) throws Exception {
        assumeTrue(isMvc() || !target.startsWith("/deferred"));
        CompletableFuture<String> work = cancelledOverHttp2(target);
        assertProblem(post(target, ""), 409);
        work.complete("paid for nobody");
        assertThat(settled(() -> post(target, "")).body()).isEqualTo("paid for nobody");
        assertThat(runs()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/late", "/deferred?timeout=60000"})
    void theFailureOfACancelledRequestFreesItsKey(String target) throws Exception {
        assumeTrue(isMvc() || !target.startsWith("/deferred"));
        cancelledOverHttp2(target).completeExceptionally(new IllegalStateException("declined"));
        var retry = CompletableFuture.supplyAsync(() -> settled(() -> post(target, "")));
        work().complete("paid");
        assertThat(retry.get().body()).isEqualTo("paid");
    }

    private Socket open(String path, String... headers) throws IOException {
        Socket client = new Socket(InetAddress.getLoopbackAddress(), port(application));
        client.setSoTimeout(30_000);
        String head = "POST " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
        client.getOutputStream().write(head.getBytes(US_ASCII));
        return client;
    }

    @Test
    void aClientThatHangsUpDuringTheClaimLeavesNoKeyStuck() throws Exception {
        for (int i = 0; i < 20; i++)
            open("/pay/" + name, "Content-Length: 0", "Idempotency-Key: quick-" + i)
                    .close();
        for (int i = 0; i < 20; i++) {
            String key = "quick-" + i;
            assertThat(settled(() -> withKey(key)).statusCode()).isEqualTo(201);
        }
        assertThat(runs()).isEqualTo(20);
    }

    @Test
    void workThatGoesOnAfterATimeoutIsNotDoneTwice() throws Exception {
        assumeTrue(isMvc(), "WebFlux has no such timeout");
        assertThat(post("/deferred?timeout=1", "").statusCode()).isEqualTo(503);
        assertProblem(post("/deferred?timeout=1", ""), 409);
        assertThat(runs()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/x-ndjson", "text/event-stream"})
    void aStreamIsSentAsItComesAndReplayed(String type) throws Exception {
        HttpResponse<InputStream> first =
                CLIENT.send(keyed("/stream", "", "Accept", type).build(), HttpResponse.BodyHandlers.ofInputStream());
        String streamed;
        try (InputStream events = first.body()) {
            int begin = events.read();
            assertProblem(post("/stream", "", "Accept", type), 409);
            work().complete("end");
            streamed = (char) begin + new String(events.readAllBytes(), UTF_8);
        }
        HttpResponse<String> again = post("/stream", "", "Accept", type);
        assertThat(again.body()).isEqualTo(streamed).contains("{\"number\":1}", "{\"number\":2}");
        assertThat(again.headers().firstValue("Content-Type"))
                .isEqualTo(first.headers().firstValue("Content-Type"));
        assertThat(runs()).isEqualTo(1);
    }

    @Test
    void aStreamGoesOnWithoutItsClient() throws Exception {
        String[] accept = {"Accept", "application/x-ndjson"};
        try (Socket client =
                open("/stream/" + name, "Content-Length: 0", "Idempotency-Key: k", String.join(": ", accept))) {
            assertThat(client.getInputStream().read()).isPositive();
            client.setSoLinger(true, 0);
        }
        if (!isMvc()) await().until(() -> Shop.GONE.containsKey(name));
        work().complete("end");
        assertThat(settled(() -> post("/stream", "", accept)).body()).isEqualTo("{\"number\":1}\n{\"number\":2}\n");
        assertThat(runs()).isEqualTo(1);
    }

    @Test
    void aStreamThatFailsFreesItsKey() throws Exception {
        String[] accept = {"Accept", "application/x-ndjson"};
        assertThat(post("/fails-stream", "", accept).body()).isEqualTo("denied");
        assertThat(post("/fails-stream", "", accept).body()).contains("{\"number\":2}");
    }

    @Test
    void aGetIsGuardedToo() throws Exception {
        HttpResponse<String> first = send(keyed("/pay", "").GET());
        assertReplays(send(keyed("/pay", "").GET()), first);
    }

    @Test
    void aResponseThatIsTooLargeIsSentOnce() throws Exception {
        assertThat(post("/large", "").body()).hasSize(1 << 20);
        assertProblem(settled(() -> post("/large", "")), 409);
        assertThat(runs()).isEqualTo(1);
    }

    // Who gets a replay, and for which request

    @ParameterizedTest
    @ValueSource(strings = {"/secured", "/scoped", "/audited", "/jdk", "/frozen"})
    void aReplayComesAfterInterceptorsAndMethodSecurity(String path) throws Exception {
        HttpResponse<String> first = post(path, "", "X-Role", "PAYER");
        assertThat(post(path, "", "X-Role", "GUEST").statusCode()).isEqualTo(403);
        assertThat(post(path, "", "X-Role", "PAYER", "X-Stranger", "yes").statusCode())
                .isEqualTo(401);
        assertReplays(post(path, "", "X-Role", "PAYER"), first);
        assertThat(first.body()).isEqualTo("receipt 1");
    }

    @Test
    void theApplicationsAdviceRunsBeforeAReplay() throws Exception {
        HttpResponse<String> first = post("/audited", "", "X-Role", "PAYER");
        assertReplays(post("/audited", "", "X-Role", "PAYER"), first);
        assertThat(Shop.RUNS).containsEntry("audit " + name, 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/login/mono", "/login/flux", "/login/events"})
    void reactiveAdviceThatProceedsBeforeItsCheckRefusesAReplay(String path) throws Exception {
        HttpResponse<String> first = post(path, "", "X-Role", "PAYER");
        assertThat(first.body()).contains("receipt 1");
        assertReplays(settled(() -> post(path, "", "X-Role", "PAYER")), first);
        assertThat(post(path, "", "X-Role", "GUEST").statusCode()).isEqualTo(401);
        assertThat(runs()).isEqualTo(1);
        assertThat(Shop.RUNS).doesNotContainKey("failure " + name);
    }

    @Test
    void withoutAdviseReplaysOnlySpringSecurityRuns() throws Exception {
        URI there = URI.create("http://127.0.0.1:" + port(bank) + "/audited/" + name);
        HttpRequest.Builder request = keyed("/audited", "", "X-Role", "PAYER").uri(there);
        HttpResponse<String> first = send(request);
        assertReplays(send(request), first);
        assertThat(send(request.setHeader("X-Role", "GUEST")).statusCode()).isEqualTo(403);
        assertThat(Shop.RUNS).containsEntry("audit " + name, 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"fallback", "wrap", "handled", "proceed", "retry", "write", "later"})
    void adviceThatCatchesEverythingNeitherChangesAReplayNorRunsTheMethod(String how) throws Exception {
        HttpResponse<String> first = post("/caught/" + how, "");
        assertReplays(post("/caught/" + how, ""), first);
        assertThat(first.body()).isEqualTo("receipt 1");
        assertThat(runs()).isEqualTo(1);
    }

    @Test
    void aKeyThatIsPassedOnIsFreeInTheOtherApplication() throws Exception {
        var first = CLIENT.sendAsync(keyed("/late", "").build(), HttpResponse.BodyHandlers.ofString());
        CompletableFuture<String> work = work();
        URI there = URI.create("http://127.0.0.1:" + port(bank) + "/late/" + name);
        var passedOn = CLIENT.sendAsync(keyed("/late", "").uri(there).build(), HttpResponse.BodyHandlers.ofString());
        work().complete("booked");
        work.complete(passedOn.get().body() + " and paid");
        assertThat(first.get().body()).isEqualTo("booked and paid");
    }

    @Test
    void anEntityAsPrincipalIsReportedOnce() throws Exception {
        try (Logs logs = Logs.of("dev.holdfast.spring")) {
            HttpResponse<String> first = post("/pay", "", EntityLogin.HEADER, "token");
            assertReplays(post("/pay", "", EntityLogin.HEADER, "token"), first);
            assertThat(logs.warnings())
                    .filteredOn(line -> line.contains(EntityLogin.Customer.class.getName()))
                    .hasSize(1);
        }
    }

    @Test
    void eachScopeHasKeysOfItsOwn() throws Exception {
        for (int i = 0; i < 2; i++) {
            assertThat(post("/tenant", "", "X-Tenant", "one").body()).isEqualTo("run 1");
            assertThat(post("/tenant", "other", "X-Tenant", "two").body()).isEqualTo("run 2");
        }
        assertProblem(post("/tenant", ""), 400);
    }

    @Test
    void eachApplicationHasKeysOfItsOwn() throws Exception {
        URI there = URI.create("http://127.0.0.1:" + port(bank) + "/maybe/" + name);
        for (int i = 0; i < 2; i++) {
            assertThat(post("/maybe", "").body()).isEqualTo("run 1");
            assertThat(send(keyed("/maybe", "").uri(there)).body()).isEqualTo("run 2");
        }
    }

    @Test
    void aKeyBelongsToOneQueryAndBody() throws Exception {
        HttpResponse<String> first = post("/pay?to=ada&amount=1", "euro");
        assertReplays(post("/pay?amount=1&to=%61da", "euro"), first);
        assertProblem(post("/pay?to=ada&amount=1000", "euro"), 422);
        assertProblem(post("/pay?to=ada&amount=1", "dollar"), 422);
        assertThat(runs()).isEqualTo(1);
        assertThat(post("/maybe", "").body()).as("another path").isEqualTo("run 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/form", "/field"})
    void formsAreComparedByTheirFields(String path) throws Exception {
        HttpResponse<String> first = post(path, "item=b%C3%BCcher&count=2", FORM);
        assertThat(first.body()).startsWith("bücher");
        assertReplays(post(path, "count=2&item=b%C3%BCcher", FORM), first);
        assertReplays(send(keyed(path, "count=2&item=b%C3%BCcher", FORM).header("X-Parse-Form", "yes")), first);
        assertProblem(post(path, "item=b%C3%BCcher&count=3", FORM), 422);
    }

    private HttpResponse<String> upload(String path, String... files) throws Exception {
        String boundary = UUID.randomUUID().toString();
        StringBuilder body = new StringBuilder();
        for (String file : files)
            body.append("--" + boundary
                    + "\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.txt\"\r\n\r\n" + file + "\r\n");
        return post(
                path, body + "--" + boundary + "--\r\n", "Content-Type", "multipart/form-data; boundary=" + boundary);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/upload", "/events"})
    void uploadsAreComparedByTheirContent(String path) throws Exception {
        assumeTrue(!isMvc() || path.equals("/upload"));
        HttpResponse<String> first = upload(path, "one");
        assertThat(first.body()).isEqualTo("one, run 1");
        assertReplays(upload(path, "one"), first);
        assertProblem(upload(path, "two"), 422);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\nX-Other: b", "a\r\n\r\nb", "100% a+b"})
    void aHeaderValueStaysOneValue(String note) throws Exception {
        HttpResponse<String> first = post("/note", note);
        HttpResponse<String> again = post("/note", note);
        // Netty refuses a line break when the first response is written.
        if (isMvc() || !note.contains("\n")) assertReplays(again, first);
        else assertThat(again.statusCode()).isEqualTo(first.statusCode());
        assertThat(again.headers().firstValue("X-Other")).isEmpty();
        assertThat(runs()).isEqualTo(1);
    }

    private static String sha256(String text) throws Exception {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    }

    private String legacyKey(String path, String query) throws Exception {
        return "http:" + sha256("POST\n" + path + "/" + name + query + "\n\nk");
    }

    private static String legacyEntry(String request) throws Exception {
        return sha256(request) + "\n201\nContent-Type:text/plain\nLocation:/a%20b\nX-Note:a\n\nb\n\n"
                + Base64.getEncoder().encodeToString("paid before".getBytes(UTF_8));
    }

    @Test
    void responsesOfOlderVersionsAreReplayed() throws Exception {
        olderVersion.once(legacyKey("/pay", "?b=1&a=2"), () -> legacyEntry("euro"));
        olderVersion.once(
                legacyKey("/form", ""),
                () -> legacyEntry(isMvc() ? "count=[2]\nitem=[book]\n" : "{count=[2], item=[book]}"));
        olderVersion.once(legacyKey("/upload", ""), () -> legacyEntry(isMvc() ? "file a.txt 3\n" : "[file a.txt]"));
        olderVersion.once(legacyKey("/maybe", ""), () -> null);
        for (HttpResponse<String> replay : List.of(
                post("/pay?b=1&a=2", "euro"), post("/form", "item=book&count=2", FORM), upload("/upload", "one"))) {
            assertThat(replay.statusCode()).isEqualTo(201);
            assertThat(replay.body()).isEqualTo("paid before");
            assertThat(replay.headers().firstValue("Location")).hasValue("/a%20b");
        }
        assertProblem(post("/pay?b=1&a=2", "dollar"), 422);
        assertProblem(post("/maybe", ""), 409);
        assertThat(runs()).isZero();
    }

    @Test
    void aRetryWaitsForAnOlderVersionThatIsStillAtWork() throws Exception {
        olderVersion.once(legacyKey("/pay", ""), () -> {
            assertProblem(post("/pay", "euro"), 409);
            return legacyEntry("euro");
        });
        assertThat(settled(() -> post("/pay", "euro")).body()).isEqualTo("paid before");
    }

    @Test
    void anUnscopedCopyMayBelongToAnotherApplication() throws Exception {
        olderVersion.once(legacyKey("/maybe", ""), () -> legacyEntry("euro").replace("\n201\n", "\n+201\n"));
        assertThat(post("/maybe", "euro").body()).isEqualTo("run 1");
    }

    /** The key and the entry, as a released version wrote them. */
    @Test
    void aScopedEntryOfAnOlderVersionIsReplayed() throws Exception {
        String path = "/maybe/" + name;
        String key = sha256("4:shop64:" + sha256("") + "4:POST" + path.length() + ":" + path + "0:1:k");
        String fingerprint = sha256("64:" + sha256("") + "64:" + sha256("euro"));
        olderVersion.once("http:scoped:" + key, () -> fingerprint + "\n201\nLocation:%2Fa%2520b\n\ncGFpZA==");
        HttpResponse<String> replay = post("/maybe", "euro");
        assertThat(replay.body()).isEqualTo("paid");
        assertThat(replay.headers().firstValue("Location")).hasValue("/a%20b");
    }

    // Nothing else changes

    @ParameterizedTest
    @ValueSource(strings = {"/order", "/alias", "/redirect"})
    void forwardsAndRedirectsAreGuarded(String path) throws Exception {
        assumeTrue(isMvc());
        HttpResponse<String> first = post(path, "euro");
        assertThat(first.body() + first.headers().firstValue("Location").orElse(""))
                .containsAnyOf("danke schön \uD83D\uDE00", "receipt 1 for euro", "/orders/1");
        assertReplays(post(path, "euro"), first);
        assertThat(runs()).isEqualTo(1);
    }

    @Test
    void aHandlerReadsTheBytesOfAForm() throws Exception {
        assertThat(post("/signed", "b=%31&a", FORM).body()).isEqualTo("b=%31&a, run 1");
        assertProblem(post("/signed", "b=2&a", FORM), 422);
    }

    @Test
    void theLimitsOfTheApplicationApply() throws Exception {
        if (isMvc())
            assertThat(upload("/upload", "x".repeat(2000)).statusCode()).isEqualTo(413);
        else {
            HttpResponse<String> refused = post("/pay", "x".repeat(5000));
            assertThat(refused.statusCode()).isEqualTo(413);
            assertThat(refused.body()).doesNotContain("Idempotency-Key");
            assertThat(upload("/upload", "1", "2", "3").body()).doesNotContain("Idempotency-Key", "run");
        }
        assertThat(runs()).isZero();
    }

    @Test
    void aBodyAboveTheLimitIsRefusedBeforeItIsRead() throws Exception {
        try (Socket client = open("/pay/" + name, "Content-Length: 20000000", "Idempotency-Key: k")) {
            assertThat(new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII)).readLine())
                    .contains(" 413");
        }
    }

    @Test
    void refusalsAndReplaysCarryCorsHeaders() throws Exception {
        String[] origin = {"Origin", "http://localhost:1"};
        post("/pay", "euro");
        HttpResponse<String> withoutKey = send(request("/pay", "euro", origin));
        assertProblem(withoutKey, 400);
        assertThat(withoutKey.body()).contains("\"title\":\"Bad Request\"");
        for (HttpResponse<String> each :
                List.of(withoutKey, post("/pay", "euro", origin), post("/pay", "dollar", origin)))
            assertThat(each.headers().allValues("Access-Control-Allow-Origin")).containsExactly("*");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/pay", "/caught/write", "/caught/later"})
    void refusalsAndReplaysCarryHeadersThatAreSetAfterTheHandler(String path) throws Exception {
        assumeTrue(isMvc(), "WebFlux has committed the response by then");
        HttpResponse<String> first = post(path, "", "X-Session", "first");
        HttpResponse<String> replay = post(path, "", "X-Session", "second");
        assertReplays(replay, first);
        assertThat(replay.headers().allValues("Set-Cookie")).containsExactly("session=second");
        HttpResponse<String> refusal = post(path + "?other=1", "", "X-Session", "third");
        assertProblem(refusal, 422);
        assertThat(refusal.headers().allValues("Set-Cookie")).containsExactly("session=third");
    }

    @Test
    void anOptionalKeyMayBeMissing() throws Exception {
        assertThat(send(request("/maybe", "")).body()).isEqualTo("run 1");
        assertThat(send(request("/maybe", "")).body()).isEqualTo("run 2");
    }

    @Test
    void theHeaderIsAStructuredField() throws Exception {
        HttpResponse<String> first = withKey("a\\b");
        assertReplays(withKey("\"a\\\\b\""), first);
        assertReplays(withKey("\"a\\\\b\"; v=1;note=\"x;y\";flag"), first);
        assertThat(withKey("\"two \\\"words\\\"\"").statusCode()).isEqualTo(201);
        for (String bad : List.of(
                "two words", "\"open", "\"\"", "\"a\"b\"", "\"a\\b\"", "\"a\", \"b\"", "\"a\";V", "x".repeat(256)))
            assertProblem(withKey(bad), 400);
        assertProblem(post("/pay", "", "Idempotency-Key", "second"), 400);
        assertThat(runs()).isEqualTo(2);
    }

    @Test
    void whileRedisIsDownNothingRuns() throws Exception {
        redis.outage(Duration.ofHours(1));
        try {
            var limited = CLIENT.sendAsync(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(application) + "/search?user=" + name))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            assertProblem(post("/pay", "euro"), 503);
            assertProblem(limited.get(), 503);
        } finally {
            redis.outage(Duration.ZERO);
        }
        assertThat(post("/pay", "euro").body()).isEqualTo("receipt 1 for euro");
    }

    @Test
    void aBusyLockIsAConflict() throws Exception {
        assertThat(get("/busy").statusCode()).isEqualTo(409);
    }

    // Rate limits

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/search",
                "/forgiving/search",
                "/forgiving/search-mono",
                "/forgiving/catalog",
                "/forgiving/catalog-mono",
                "/forgiving/catalog-future",
                "/final/catalog"
            })
    void the429SurvivesTheCatchAllHandlerOfAController(String path) throws Exception {
        assertThat(get(path + "?user=" + name).body()).isEqualTo("found");
        HttpResponse<String> refused = get(path + "?user=" + name);
        assertProblem(refused, 429);
        assertThat(Integer.parseInt(refused.headers().firstValue("Retry-After").orElseThrow()))
                .isBetween(3000, 3600);
    }

    @Test
    void the429SurvivesCatchAllAdviceButNotAHandlerThatNamesIt() throws Exception {
        assertProblem(get("/service"), 429);
        assertThat(get("/own").body()).isEqualTo("found");
        assertThat(get("/own").body()).isEqualTo("slow down");
    }

    @Test
    void aRefusalAbortsAStreamThatHasBegun() throws Exception {
        assumeTrue(!isMvc());
        assertThat(get("/forgiving/catalog?user=" + name).body()).isEqualTo("found");
        URI stream = URI.create("http://127.0.0.1:" + port(application) + "/forgiving/catalog-stream/" + name);
        try (InputStream body = CLIENT.send(
                        HttpRequest.newBuilder(stream).build(), HttpResponse.BodyHandlers.ofInputStream())
                .body()) {
            assertThat(body.readNBytes(6)).asString(UTF_8).isEqualTo("first\n");
            work().complete(name);
            assertThatIOException().isThrownBy(body::readAllBytes);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/sneaky/plain", "/sneaky/idempotent"})
    void anUndeclaredCheckedExceptionReachesItsHandlerUnwrapped(String path) throws Exception {
        assertThat(post(path, "").body()).isEqualTo("java.io.IOException");
    }

    @Test
    void aControllerWithAmbiguousExceptionHandlersStillServes() throws Exception {
        assertThat(get("/ambiguous").body()).isEqualTo("works");
    }

    @Test
    void aLimitTakesAnyTextInItsName() throws Exception {
        for (String user : Stream.of("a\nb", "a\tb", "x".repeat(600), "x".repeat(601), " ", "")
                .map(each -> URLEncoder.encode(each, UTF_8))
                .toList()) {
            assertThat(get("/search?user=" + user).statusCode()).as(user).isEqualTo(200);
            assertThat(get("/search?user=" + user).statusCode()).as(user).isEqualTo(429);
        }
    }
}
