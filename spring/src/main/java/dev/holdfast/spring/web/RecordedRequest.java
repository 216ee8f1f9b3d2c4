package dev.holdfast.spring.web;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.Part;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.multipart.MultipartFile;
import org.springframework.web.multipart.MultipartHttpServletRequest;
import org.springframework.web.util.WebUtils;

/** A servlet request whose body can be fingerprinted, and still be read by the handler as if nobody had looked at it. */
final class RecordedRequest extends HttpServletRequestWrapper {

    private static final String ATTRIBUTE = RecordedRequest.class.getName();

    private final RecordedResponse response;

    /** Of all bytes, including those that filters and interceptors have read. */
    private final MessageDigest digest = Fingerprint.sha256();

    private @Nullable Body body;
    private @Nullable BufferedReader reader;

    /** The fields of a form that the container cannot parse any more, because its bytes were read here. */
    private Map<String, List<@Nullable String>> form = Map.of();

    private volatile @Nullable AsyncContext async;

    RecordedRequest(HttpServletRequest request, RecordedResponse response) {
        super(request);
        this.response = response;
        request.setAttribute(ATTRIBUTE, this);
    }

    static @Nullable RecordedRequest of(HttpServletRequest request) {
        return (RecordedRequest) request.getAttribute(ATTRIBUTE);
    }

    RecordedResponse response() {
        return response;
    }

    /**
     * Reads the rest of the body. Null if that is too large.
     *
     * @param outermost this request, as the handler gets it
     */
    @Nullable
    Fingerprint fingerprint(HttpServletRequest outermost, HandlerMethod handler) throws IOException, ServletException {
        String type = Objects.requireNonNullElse(getContentType(), "").toLowerCase(Locale.ROOT);
        MultipartHttpServletRequest multipart = WebUtils.getNativeRequest(outermost, MultipartHttpServletRequest.class);
        if (multipart != null) {
            // Resolves lazy parts with Spring's exceptions, which tell the client of the application's size limits.
            Objects.requireNonNull(multipart.getMultiFileMap());
            return ofParts(multipart);
        }
        if (getContentLengthLong() > Fingerprint.MAX_BODY) return null;
        boolean isForm = type.startsWith(MediaType.APPLICATION_FORM_URLENCODED_VALUE);
        // As without a key, the container consumes a form that is bound to parameters, and applies its limits.
        if (isForm && Stream.of(handler.getMethodParameters()).anyMatch(RecordedRequest::isBound))
            Objects.requireNonNull(super.getParameterMap());
        Body input = body();
        boolean untouched = !input.touched;
        byte[] rest = input.readNBytes(Fingerprint.MAX_BODY + 1);
        if (rest.length > Fingerprint.MAX_BODY) return null;
        input.rest = new ByteArrayInputStream(rest);
        String bytes = Fingerprint.hex(digest);
        if (untouched && type.startsWith("multipart/"))
            return new Fingerprint(
                    Fingerprint.withoutBoundary(
                            rest, MediaType.parseMediaType(getContentType()).getParameter("boundary")),
                    bytes);
        if (!isForm) return new Fingerprint(bytes, bytes);
        boolean parsed = untouched && getMethod().equals("POST");
        if (parsed) form = Fingerprint.fields(new String(rest, charset()), charset());
        return new Fingerprint(
                Fingerprint.ofAll(List.of(fields(), parsed ? "" : bytes)), Fingerprint.digest(legacyFields()));
    }

    private static boolean isBound(MethodParameter parameter) {
        return parameter.hasParameterAnnotation(RequestParam.class)
                || parameter.hasParameterAnnotation(ModelAttribute.class)
                || (!parameter.hasParameterAnnotations()
                        && Stream.of("jakarta.", "java.io.", "java.security.", "org.springframework.")
                                .noneMatch(parameter.getParameterType().getName()::startsWith));
    }

    private Fingerprint ofParts(MultipartHttpServletRequest multipart) throws IOException, ServletException {
        Map<String, List<String>> parts = new TreeMap<>();
        StringBuilder legacy = new StringBuilder(legacyFields());
        for (Part part : getParts()) {
            String file = part.getSubmittedFileName();
            parts.computeIfAbsent(part.getName(), name -> new ArrayList<>())
                    .add(digestOf(part.getInputStream()) + file);
            if (file != null) legacy.append(part.getName() + ' ' + file + ' ' + part.getSize() + '\n');
        }
        // MockMvc's files are not parts.
        if (parts.isEmpty())
            for (List<MultipartFile> files : multipart.getMultiFileMap().values())
                for (MultipartFile file : files)
                    parts.computeIfAbsent(file.getName(), name -> new ArrayList<>())
                            .add(digestOf(file.getInputStream()) + file.getOriginalFilename());
        return new Fingerprint(Fingerprint.ofFields(parts), Fingerprint.digest(legacy.toString()));
    }

    private static String digestOf(InputStream upload) throws IOException {
        MessageDigest content = Fingerprint.sha256();
        try (InputStream input = new DigestInputStream(upload, content)) {
            input.transferTo(OutputStream.nullOutputStream());
        }
        return Fingerprint.hex(content);
    }

    private String fields() {
        Map<String, List<String>> fields = new TreeMap<>();
        getParameterMap().forEach((name, values) -> fields.put(name, Arrays.asList(values)));
        return Fingerprint.ofFields(fields);
    }

    private String legacyFields() {
        StringBuilder text = new StringBuilder();
        new TreeMap<>(getParameterMap())
                .forEach((name, values) -> text.append(name + '=' + Arrays.toString(values) + '\n'));
        return text.toString();
    }

    private Charset charset() {
        return getCharacterEncoding() == null ? StandardCharsets.ISO_8859_1 : Charset.forName(getCharacterEncoding());
    }

    @Override
    public Map<String, String[]> getParameterMap() {
        if (form.isEmpty()) return super.getParameterMap();
        Map<String, String[]> all = new LinkedHashMap<>(super.getParameterMap());
        form.keySet().forEach(name -> all.put(name, Objects.requireNonNull(getParameterValues(name))));
        return Collections.unmodifiableMap(all);
    }

    @Override
    public String @Nullable [] getParameterValues(String name) {
        String[] query = super.getParameterValues(name);
        List<@Nullable String> fields = form.get(name);
        if (fields == null) return query;
        List<String> all = new ArrayList<>(query == null ? List.of() : Arrays.asList(query));
        for (String field : fields) all.add(field == null ? "" : field);
        return all.toArray(String[]::new);
    }

    @Override
    public @Nullable String getParameter(String name) {
        String[] values = form.containsKey(name) ? getParameterValues(name) : null;
        return values == null ? super.getParameter(name) : values[0];
    }

    @Override
    public Enumeration<String> getParameterNames() {
        return Collections.enumeration(getParameterMap().keySet());
    }

    @Override
    public ServletInputStream getInputStream() throws IOException {
        return body();
    }

    private Body body() throws IOException {
        if (body == null) body = new Body(super.getInputStream());
        return body;
    }

    @Override
    public BufferedReader getReader() throws IOException {
        if (reader == null) reader = new BufferedReader(new InputStreamReader(body(), charset()));
        return reader;
    }

    @Override
    public AsyncContext startAsync() {
        return response.hasAttempt() ? startAsync(this, response) : super.startAsync();
    }

    @Override
    public AsyncContext startAsync(ServletRequest request, ServletResponse output) {
        AsyncContext started = super.startAsync(request, output);
        response.async(true);
        if (!response.hasAttempt()) return started;
        AsyncContext lasting = new LastingAsyncContext(started, response);
        async = lasting;
        return lasting;
    }

    @Override
    public @Nullable AsyncContext getAsyncContext() {
        // MockMvc calls this for every request, and expects null for a synchronous one.
        AsyncContext lasting = async;
        return lasting != null ? lasting : super.getAsyncContext();
    }

    private final class Body extends ServletInputStream {

        private final ServletInputStream source;
        private boolean touched;

        /** What was read ahead for the fingerprint. */
        private @Nullable ByteArrayInputStream rest;

        Body(ServletInputStream source) {
            this.source = source;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 1 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (rest != null) return rest.read(target, offset, length);
            touched = true;
            int count = source.read(target, offset, length);
            if (count > 0) digest.update(target, offset, count);
            return count;
        }

        @Override
        public boolean isFinished() {
            return rest == null ? source.isFinished() : rest.available() == 0;
        }

        @Override
        public boolean isReady() {
            return rest != null || source.isReady();
        }

        @Override
        public void setReadListener(ReadListener listener) {
            if (rest != null)
                throw new UnsupportedOperationException("@Idempotent has read the request: read it without a listener");
            source.setReadListener(listener);
        }
    }
}
