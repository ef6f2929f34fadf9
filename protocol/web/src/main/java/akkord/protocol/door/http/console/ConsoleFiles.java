package akkord.protocol.door.http.console;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import akka.util.ByteString;
import akkord.protocol.door.http.HttpCall;
import akkord.protocol.door.http.HttpError;
import com.google.common.hash.Hashing;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The console's files, out of the jars. Any thread. */
final class ConsoleFiles {

    private static final Pattern NAME = Pattern.compile("(?:[a-z]+/)?[a-z-]+\\.(html|js|css|svg)");
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml");
    private static final Map<String, String> LIBRARIES =
            Map.of("lib/preact.js", "/META-INF/resources/_static/htm/3.1.1/preact/standalone.module.js");

    /**
     * Allows only the node's own scripts, forbids framing by other sites, and makes the browser refuse to turn text
     * into markup.
     */
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
            + "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
            + "require-trusted-types-for 'script'";

    private final Map<String, Content> read = new ConcurrentHashMap<>();

    private record Content(ContentType type, ByteString bytes, String tag) {}

    HttpResponse answer(HttpCall call, String name) {
        Content content = read.computeIfAbsent(name, ConsoleFiles::load);
        // The browser revalidates on each use, so that a page never mixes files of two versions.
        HttpResponse response = HttpResponse.create()
                .addHeader(RawHeader.create("Cache-Control", "no-cache"))
                .addHeader(RawHeader.create("ETag", content.tag()))
                .addHeader(RawHeader.create("Content-Security-Policy", POLICY));
        return call.header("If-None-Match").orElse("").contains(content.tag())
                ? response.withStatus(StatusCodes.NOT_MODIFIED)
                : response.withEntity(content.type(), content.bytes());
    }

    private static Content load(String name) {
        Matcher parts = NAME.matcher(name);
        String resource = LIBRARIES.getOrDefault(name, "/akkord/console/" + name);
        try (InputStream file = parts.matches() ? ConsoleFiles.class.getResourceAsStream(resource) : null) {
            if (file == null) throw new HttpError(404, "the console has no such file");
            byte[] bytes = file.readAllBytes();
            String tag = "\"" + Hashing.murmur3_128().hashBytes(bytes) + "\"";
            return new Content(ContentTypes.parse(TYPES.get(parts.group(1))), ByteString.fromArrayUnsafe(bytes), tag);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
