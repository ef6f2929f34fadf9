package akkord.persistence.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.persistence.store.BucketProfile.Quirk;
import com.google.common.base.Splitter;
import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The bucket {@code records} in memory, on the loopback address. It answers as the service of its profile, one request at a time. */
final class MockBucket implements AutoCloseable {

    static final String NAME = "records";

    /** Small, so that a few objects need several pages. */
    private static final int PAGE_KEYS = 2;

    private static final int BLANKS = 20;

    /** @param bytes null for a delete marker */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Version(String id, byte @Nullable [] bytes) {}

    /** The method and the URI of each request. */
    final List<String> requests = new CopyOnWriteArrayList<>();

    private final BucketProfile profile;
    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);

    /** The versions of each key, the newest first. */
    private final NavigableMap<String, Deque<Version>> objects = new ConcurrentSkipListMap<>();

    private volatile Duration copyTime = Duration.ZERO;
    private volatile String failingMethod = "";
    private volatile int failureStatus;
    private volatile String failureCode = "";

    MockBucket(BucketProfile profile) throws IOException {
        this.profile = profile;
        server.createContext("/", exchange -> {
            try (exchange) {
                serve(exchange);
            }
        });
        server.start();
    }

    String endpoint() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    void copiesTake(Duration time) {
        copyTime = time;
    }

    /** Answers every later request of this method with the error. */
    void fail(String method, int status, String code) {
        failureStatus = status;
        failureCode = code;
        failingMethod = method;
    }

    /** Counts replaced versions and delete markers too. */
    int storedVersions() {
        return objects.values().stream().mapToInt(Deque::size).sum();
    }

    private void serve(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        String method = exchange.getRequestMethod();
        requests.add(method + " " + exchange.getRequestURI());
        Headers headers = exchange.getRequestHeaders();
        Map<String, String> query = Splitter.on('&')
                .omitEmptyStrings()
                .withKeyValueSeparator('=')
                .split(Objects.requireNonNullElse(exchange.getRequestURI().getQuery(), ""));
        String[] path = exchange.getRequestURI().getPath().split("/", 3);
        String source = headers.getFirst("x-amz-copy-source");
        if (method.equals(failingMethod)) error(exchange, failureStatus, failureCode);
        else if (!profile.wrongRegion.isEmpty()
                && !String.valueOf(headers.getFirst("Authorization")).contains("/" + profile.region + "/s3/"))
            error(exchange, 400, profile.wrongRegion);
        else if (!path[1].equals(NAME)) error(exchange, 404, "NoSuchBucket");
        else if (profile.has(Quirk.REFUSES_NEWER_CHECKSUMS) && headers.containsKey("x-amz-sdk-checksum-algorithm"))
            error(exchange, 403, "SignatureDoesNotMatch");
        else if ((query.containsKey("versionId") && profile.has(Quirk.NAMES_VERSIONS_BUT_HAS_NONE))
                || (headers.containsKey("x-amz-server-side-encryption") && !profile.has(Quirk.ENCRYPTS_ON_REQUEST)))
            error(exchange, 501, "NotImplemented");
        else if (query.containsKey("list-type")) list(exchange, query);
        else if (method.equals("GET")) get(exchange, path[2]);
        else if (method.equals("DELETE")) delete(exchange, path[2], query.get("versionId"));
        else if (source != null)
            copy(exchange, URLDecoder.decode(source, UTF_8).replaceFirst("^/?" + NAME + "/", ""), path[2]);
        else {
            store(exchange, path[2], body);
            exchange.sendResponseHeaders(200, -1);
        }
    }

    private void store(HttpExchange exchange, String key, byte @Nullable [] bytes) {
        Deque<Version> versions = objects.computeIfAbsent(key, any -> new ArrayDeque<>());
        if (!profile.has(Quirk.KEEPS_VERSIONS)) versions.clear();
        Version version = new Version("v" + requests.size(), bytes);
        versions.addFirst(version);
        if (profile.has(Quirk.KEEPS_VERSIONS) || profile.has(Quirk.NAMES_VERSIONS_BUT_HAS_NONE))
            exchange.getResponseHeaders().add("x-amz-version-id", version.id());
    }

    private byte @Nullable [] current(String key) {
        Version newest = objects.getOrDefault(key, new ArrayDeque<>()).peekFirst();
        return newest == null ? null : newest.bytes();
    }

    private void get(HttpExchange exchange, String key) throws IOException {
        byte[] bytes = current(key);
        String[] range =
                String.valueOf(exchange.getRequestHeaders().getFirst("Range")).split("[=-]", 3);
        int from = Integer.parseInt(range[1]);
        if (bytes == null) error(exchange, 404, "NoSuchKey");
        else if (from >= bytes.length) error(exchange, 416, "InvalidRange");
        else
            send(
                    exchange,
                    206,
                    Arrays.copyOfRange(bytes, from, Math.min(bytes.length, Integer.parseInt(range[2]) + 1)));
    }

    private void delete(HttpExchange exchange, String key, @Nullable String versionId) throws IOException {
        if (current(key) == null && profile.has(Quirk.REFUSES_TO_DELETE_A_MISSING_OBJECT)) {
            error(exchange, 404, "NoSuchKey");
            return;
        }
        if (versionId != null)
            objects.getOrDefault(key, new ArrayDeque<>())
                    .removeIf(version -> version.id().equals(versionId));
        else if (profile.has(Quirk.KEEPS_VERSIONS)) store(exchange, key, null);
        else objects.remove(key);
        exchange.sendResponseHeaders(204, -1);
    }

    private void copy(HttpExchange exchange, String fromKey, String toKey) throws IOException {
        byte[] bytes = current(fromKey);
        if (bytes == null) {
            error(exchange, 404, "NoSuchKey");
            return;
        }
        store(exchange, toKey, bytes);
        boolean sendsBlanks = profile.has(Quirk.BLANKS_DURING_COPY);
        if (sendsBlanks) exchange.sendResponseHeaders(200, 0);
        for (int blank = 0; blank < BLANKS; blank++) {
            Uninterruptibles.sleepUninterruptibly(copyTime.dividedBy(BLANKS));
            if (!sendsBlanks) continue;
            exchange.getResponseBody().write(' ');
            exchange.getResponseBody().flush();
        }
        if (!sendsBlanks) exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write("<CopyObjectResult><ETag>0</ETag></CopyObjectResult>".getBytes(UTF_8));
    }

    private void list(HttpExchange exchange, Map<String, String> query) throws IOException {
        String prefix = query.getOrDefault("prefix", "");
        List<String> names = objects.keySet().stream()
                .filter(key -> key.startsWith(prefix) && current(key) != null)
                .map(key -> query.containsKey("delimiter") && key.indexOf('/', prefix.length()) >= 0
                        ? key.substring(0, key.indexOf('/', prefix.length()) + 1)
                        : key)
                .distinct()
                .filter(name -> name.compareTo(query.getOrDefault("continuation-token", "")) > 0)
                .toList();
        StringBuilder xml = new StringBuilder("<ListBucketResult>");
        names.stream()
                .limit(PAGE_KEYS)
                .forEach(name -> xml.append(
                        name.endsWith("/")
                                ? "<CommonPrefixes><Prefix>" + name + "</Prefix></CommonPrefixes>"
                                : "<Contents><Key>" + name + "</Key></Contents>"));
        if (names.size() > PAGE_KEYS)
            xml.append("<IsTruncated>true</IsTruncated><NextContinuationToken>")
                    .append(names.get(PAGE_KEYS - 1))
                    .append("</NextContinuationToken>");
        send(exchange, 200, xml.append("</ListBucketResult>").toString().getBytes(UTF_8));
    }

    private static void error(HttpExchange exchange, int status, String code) throws IOException {
        send(exchange, status, ("<Error><Code>" + code + "</Code></Error>").getBytes(UTF_8));
    }

    private static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
