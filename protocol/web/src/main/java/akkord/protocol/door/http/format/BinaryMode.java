package akkord.protocol.door.http.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import com.google.common.net.PercentEscaper;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.regex.Pattern;

/** The binary mode of CloudEvents over HTTP: attributes are headers, and the data is the body. */
public final class BinaryMode {

    private static final String PREFIX = "ce-";

    /** The binding escapes space, quotation mark, percent, and what is not printable ASCII. */
    private static final PercentEscaper ESCAPER = new PercentEscaper("!#$&'()*+,-./:;<=>?@[\\]^_`{|}~", false);

    private static final Pattern LONE_PERCENT = Pattern.compile("%(?!\\p{XDigit}{2})");

    private BinaryMode() {}

    public static boolean isUsedBy(HttpRequest request) {
        for (HttpHeader header : request.getHeaders())
            if (header.lowercaseName().startsWith(PREFIX)) return true;
        return false;
    }

    public static CloudEvent read(HttpRequest request, byte[] body) {
        Map<String, Object> attributes = new LinkedHashMap<>();
        for (HttpHeader header : request.getHeaders())
            if (header.lowercaseName().startsWith(PREFIX))
                attributes.put(header.lowercaseName().substring(PREFIX.length()), decoded(header.value()));
        ContentType type = request.entity().getContentType();
        if (!type.equals(ContentTypes.NO_CONTENT_TYPE)) attributes.put(CloudEvent.DATA_TYPE, type.toString());
        return new CloudEvent(attributes, body.length == 0 ? null : UnsafeByteOperations.unsafeWrap(body));
    }

    public static HttpResponse response(CloudEvent event) {
        List<HttpHeader> headers = new ArrayList<>();
        // Served as a download, because the producer chose the content type, which may be HTML.
        headers.add(RawHeader.create("Content-Disposition", "attachment"));
        event.attributes().forEach((name, value) -> {
            // by way of UTF-8, since the escaper refuses half of a surrogate pair
            String text = new String(value.toString().getBytes(UTF_8), UTF_8);
            if (!name.equals(CloudEvent.DATA_TYPE)) headers.add(RawHeader.create(PREFIX + name, ESCAPER.escape(text)));
        });
        ByteString data = Objects.requireNonNullElse(event.data(), ByteString.EMPTY);
        return HttpResponse.create().addHeaders(headers).withEntity(type(event), data.toByteArray());
    }

    private static ContentType type(CloudEvent event) {
        String type = event.attributes().getOrDefault(CloudEvent.DATA_TYPE, "").toString();
        try {
            return ContentTypes.parse(type.replaceAll("[^ -~]", ""));
        } catch (IllegalArgumentException | NoSuchElementException noType) {
            return ContentTypes.APPLICATION_OCTET_STREAM;
        }
    }

    /** Many senders escape nothing, so a percent sign that begins no escape stands for itself. */
    private static String decoded(String value) {
        boolean isQuoted = value.length() > 1 && value.startsWith("\"") && value.endsWith("\"");
        String bare = isQuoted ? value.substring(1, value.length() - 1).replaceAll("\\\\(.)", "$1") : value;
        return URLDecoder.decode(LONE_PERCENT.matcher(bare).replaceAll("%25").replace("+", "%2B"), UTF_8);
    }
}
