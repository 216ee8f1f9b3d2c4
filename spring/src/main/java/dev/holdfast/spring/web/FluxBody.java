package dev.holdfast.spring.web;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferLimitException;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.http.HttpEntity;
import org.springframework.http.InvalidMediaTypeException;
import org.springframework.http.MediaType;
import org.springframework.http.codec.ServerCodecConfigurer;
import org.springframework.http.codec.multipart.FilePart;
import org.springframework.http.codec.multipart.FormFieldPart;
import org.springframework.http.codec.multipart.Part;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpRequestDecorator;
import org.springframework.util.MultiValueMap;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.ServerWebExchangeDecorator;
import org.springframework.web.server.adapter.DefaultServerWebExchange;
import org.springframework.web.server.i18n.FixedLocaleContextResolver;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The body of a WebFlux request, read for its fingerprint.
 *
 * @param exchange in which the handler can read the body as if nobody had looked at it
 */
record FluxBody(Fingerprint fingerprint, ServerWebExchange exchange) {

    /** Whether the handler gets its parts from Spring's parser, which keeps large files on disk and has limits of its own. */
    static boolean isParsedMultipart(ServerWebExchange exchange, HandlerMethod handler) {
        return isMultipart(type(exchange))
                && Stream.of(handler.getMethodParameters())
                        .noneMatch(each -> each.hasParameterAnnotation(RequestBody.class)
                                || HttpEntity.class.isAssignableFrom(each.getParameterType()));
    }

    static Mono<FluxBody> readParts(ServerWebExchange exchange) {
        Map<String, List<String>> parts = new TreeMap<>();
        List<String> legacy = new ArrayList<>();
        return exchange.getMultipartData()
                .flatMapIterable(MultiValueMap::values)
                .concatMapIterable(each -> each)
                .concatMap(part -> digest(part).doOnNext(content -> {
                    String file = part instanceof FilePart upload ? upload.filename() : "";
                    parts.computeIfAbsent(part.name(), name -> new ArrayList<>())
                            .add(content + file);
                    legacy.add(part.name() + (part instanceof FormFieldPart field ? '=' + field.value() : ' ' + file));
                }))
                .then(Mono.fromSupplier(() -> new FluxBody(
                        new Fingerprint(
                                Fingerprint.ofFields(parts),
                                Fingerprint.digest(
                                        legacy.stream().sorted().toList().toString())),
                        exchange)));
    }

    private static Mono<String> digest(Part part) {
        MessageDigest digest = Fingerprint.sha256();
        // A small part hands the same buffer to the handler, so this must not consume it.
        return part.content()
                .doOnNext(buffer -> {
                    try (DataBuffer.ByteBufferIterator views = buffer.readableByteBuffers()) {
                        views.forEachRemaining(digest::update);
                    }
                })
                .then(Mono.fromSupplier(() -> Fingerprint.hex(digest)));
    }

    /** Empty if the body is too large. */
    static Mono<FluxBody> read(ServerWebExchange exchange, ServerCodecConfigurer codecs) {
        if (exchange.getRequest().getHeaders().getContentLength() > Fingerprint.MAX_BODY) return Mono.empty();
        MediaType type = type(exchange);
        boolean isForm = MediaType.APPLICATION_FORM_URLENCODED.equalsTypeAndSubtype(type);
        return bytes(DataBufferUtils.join(exchange.getRequest().getBody(), Fingerprint.MAX_BODY))
                .onErrorComplete(DataBufferLimitException.class)
                // A filter may have parsed the form, as for its CSRF token. Then the body is empty, or cannot be read
                // again.
                .onErrorReturn(failure -> isForm && failure instanceof IllegalStateException, new byte[0])
                .flatMap(body -> {
                    if (isForm && body.length == 0)
                        return exchange.getFormData().map(form -> new FluxBody(ofForm(form), exchange));
                    Charset charset =
                            Objects.requireNonNullElse(isForm ? type.getCharset() : null, StandardCharsets.UTF_8);
                    String bytes = Fingerprint.digest(body);
                    Fingerprint fingerprint = isForm
                            ? ofForm(Fingerprint.fields(new String(body, charset), charset))
                            : new Fingerprint(
                                    isMultipart(type)
                                            ? Fingerprint.withoutBoundary(body, type.getParameter("boundary"))
                                            : bytes,
                                    bytes);
                    return Mono.just(new FluxBody(fingerprint, again(exchange, body, codecs)));
                });
    }

    private static Fingerprint ofForm(Map<String, ? extends List<? extends @Nullable String>> form) {
        return new Fingerprint(Fingerprint.ofFields(form), Fingerprint.digest(new TreeMap<>(form).toString()));
    }

    private static ServerWebExchange again(ServerWebExchange exchange, byte[] body, ServerCodecConfigurer codecs) {
        ServerHttpRequest request = new ServerHttpRequestDecorator(exchange.getRequest()) {
            @Override
            public Flux<DataBuffer> getBody() {
                return body.length == 0
                        ? Flux.empty()
                        : Flux.defer(() ->
                                Flux.just(exchange.getResponse().bufferFactory().wrap(body)));
            }
        };
        return new ServerWebExchangeDecorator(exchange.mutate().request(request).build()) {
            // The original exchange would parse the body that was consumed.
            @Override
            public Mono<MultiValueMap<String, String>> getFormData() {
                return new DefaultServerWebExchange(
                                request, getResponse(), any -> getSession(), codecs, new FixedLocaleContextResolver())
                        .getFormData();
            }
        };
    }

    private static MediaType type(ServerWebExchange exchange) {
        try {
            return Objects.requireNonNullElse(exchange.getRequest().getHeaders().getContentType(), MediaType.ALL);
        } catch (InvalidMediaTypeException e) {
            return MediaType.ALL;
        }
    }

    private static boolean isMultipart(MediaType type) {
        return type.getType().equals("multipart");
    }

    static Mono<byte[]> bytes(Mono<DataBuffer> joined) {
        return joined.map(FluxBody::bytes).defaultIfEmpty(new byte[0]);
    }

    private static byte[] bytes(DataBuffer buffer) {
        byte[] bytes = new byte[buffer.readableByteCount()];
        buffer.read(bytes);
        DataBufferUtils.release(buffer);
        return bytes;
    }
}
