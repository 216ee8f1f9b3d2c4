package dev.holdfast.spring.web;

import dev.holdfast.spring.web.StoredResponse.Header;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;

/**
 * A refusal as problem details (RFC 9457).
 *
 * @param detail a constant, since it is not escaped
 * @param retryAfter in seconds; 0 if a retry is of no use
 */
record Problem(int status, String detail, long retryAfter) {

    static final Problem NO_KEY =
            new Problem(400, "This request needs an Idempotency-Key header, with a new value for each new request.", 0);

    static final Problem BAD_KEY =
            new Problem(400, "The Idempotency-Key must be one string (RFC 8941) of 1 to 255 ASCII characters.", 0);

    static final Problem NO_SCOPE =
            new Problem(400, "This request lacks the value, such as a tenant, that scopes its Idempotency-Key.", 0);

    static final Problem UNREADABLE = new Problem(400, "The parts of this request cannot be read.", 0);

    static final Problem OTHER_REQUEST =
            new Problem(422, "This Idempotency-Key was used for a different request. Use a new key.", 0);

    static final Problem RUNNING =
            new Problem(409, "The first request with this Idempotency-Key is still being processed.", 1);

    static final Problem NO_RESPONSE =
            new Problem(409, "The request with this Idempotency-Key was begun, but its response was not stored.", 0);

    static final Problem UNAVAILABLE = new Problem(503, "A service that this request depends on is unavailable.", 1);

    static final Problem TOO_LARGE = new Problem(
            413, "A request with an Idempotency-Key may have at most " + Fingerprint.MAX_BODY + " bytes.", 0);

    /** Stands for an error page, which is rendered after the response was stored. */
    static Problem errorPage(int status) {
        return new Problem(status, "The request with this Idempotency-Key was processed, and ended in an error.", 0);
    }

    StoredResponse response() {
        List<Header> headers = new ArrayList<>(List.of(new Header("Content-Type", "application/problem+json")));
        if (retryAfter > 0) headers.add(new Header("Retry-After", Long.toString(retryAfter)));
        HttpStatus known = HttpStatus.resolve(status);
        String json = "{\"type\":\"about:blank\",\"title\":\"" + (known == null ? "Error" : known.getReasonPhrase())
                + "\",\"status\":" + status + ",\"detail\":\"" + detail + "\"}";
        return StoredResponse.of(status, headers, json.getBytes(StandardCharsets.UTF_8));
    }

    ResponseEntity<byte[]> entity() {
        StoredResponse response = response();
        HttpHeaders headers = new HttpHeaders();
        response.headers(headers::set, headers::add);
        return ResponseEntity.status(status).headers(headers).body(response.content());
    }
}
