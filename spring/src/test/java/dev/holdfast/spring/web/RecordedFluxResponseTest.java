package dev.holdfast.spring.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.server.reactive.ServerHttpResponse;

class RecordedFluxResponseTest {

    private final RecordedFluxResponse response = new RecordedFluxResponse((ServerHttpResponse) Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ServerHttpResponse.class},
            (proxy, method, arguments) -> switch (method.getName()) {
                case "getHeaders" -> new HttpHeaders();
                case "getStatusCode" -> statusOvertakenByTheHandler();
                default -> true;
            }));

    private HttpStatus statusOvertakenByTheHandler() {
        response.setStatusCode(HttpStatus.CREATED);
        return HttpStatus.OK;
    }

    @Test
    void aStatusThatIsSetDuringTheCancellationIsKept() {
        response.record(CompletableFuture::new).subscribe();

        assertThat(response.cancel()).isFalse();

        assertThat(response.getStatusCode()).isEqualTo(HttpStatus.CREATED);
    }
}
