package akkord.protocol.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.codec.RecordHeader;
import com.google.protobuf.ByteString;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Keeps the types of headers between protocols that have types. A header's value is stored as text ({@code 42}, {@code true}), so
 * that clients without types can read it. The header {@link MessageHeaders#TYPES} lists the headers that are no strings, in the form
 * of a URL's query: {@code retries=int&urgent=boolean}. The types have the names of AMQP 1.0's primitive types. A {@code timestamp} is
 * in milliseconds since 1970, {@code binary} is stored as it is, and a {@code list} or {@code map} is JSON.
 */
public final class HeaderTypes {

    /** The entry with the bytes of AMQP 0-9-1's properties. No application's header has this name. */
    private static final String ENCODED = MessageHeaders.TYPES;

    private HeaderTypes() {}

    /** @param types by header name */
    public static RecordHeader header(Map<String, String> types) {
        return MessageHeaders.of(MessageHeaders.TYPES, encode(types));
    }

    /** The types by header name. Malformed entries are left out, so their headers count as strings. */
    public static Map<String, String> of(List<RecordHeader> headers) {
        return MessageHeaders.text(headers, MessageHeaders.TYPES)
                .map(HeaderTypes::decode)
                .orElse(Map.of());
    }

    /** Adds the bytes of a message's properties in AMQP 0-9-1, for properties that the headers do not hold exactly. */
    public static List<RecordHeader> withEncodedProperties(List<RecordHeader> headers, ByteString properties) {
        Map<String, String> types = new LinkedHashMap<>(of(headers));
        types.put(ENCODED, Base64.getUrlEncoder().withoutPadding().encodeToString(properties.toByteArray()));
        List<RecordHeader> all = new ArrayList<>(headers);
        all.removeIf(header -> header.name().toStringUtf8().equals(MessageHeaders.TYPES));
        all.add(header(types));
        return all;
    }

    /** The bytes of {@link #withEncodedProperties}; empty if there are none, or they are malformed. */
    public static Optional<ByteString> encodedProperties(List<RecordHeader> headers) {
        try {
            return MessageHeaders.text(headers, MessageHeaders.TYPES)
                    .filter(types -> types.contains(ENCODED))
                    .map(types -> decode(types).get(ENCODED))
                    .map(text -> ByteString.copyFrom(Base64.getUrlDecoder().decode(text)));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    static String encode(Map<String, String> pairs) {
        return pairs.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(pair -> URLEncoder.encode(pair.getKey(), UTF_8) + "=" + URLEncoder.encode(pair.getValue(), UTF_8))
                .collect(Collectors.joining("&"));
    }

    static Map<String, String> decode(String query) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String pair : query.split("&", -1)) {
            int equals = pair.indexOf('=');
            if (equals < 0) continue;
            try {
                pairs.put(
                        URLDecoder.decode(pair.substring(0, equals), UTF_8),
                        URLDecoder.decode(pair.substring(equals + 1), UTF_8));
            } catch (IllegalArgumentException malformed) {
                continue;
            }
        }
        return pairs;
    }
}
