package akkord.protocol.door.http.format;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpResponse;
import akkord.protocol.door.http.Json;
import com.google.common.primitives.Longs;
import java.util.OptionalLong;

/** The media type and the numbers of the REST Proxy's messages. */
public final class RestV2 {

    public static final String TYPE = "application/vnd.kafka.v2+json";

    private static final ContentType CONTENT_TYPE = ContentTypes.parse(TYPE);

    private RestV2() {}

    /**
     * Parses like the REST Proxy: also from a string, and with a fraction of zero. Empty if malformed or out of range.
     */
    public static OptionalLong wholeNumber(String text, long min, long max) {
        Long number = Longs.tryParse(text);
        if (number == null) number = Longs.tryParse(text.strip().replaceFirst("\\.0++$", ""));
        return number == null || number < min || number > max ? OptionalLong.empty() : OptionalLong.of(number);
    }

    public static HttpResponse ok(Object value) {
        return Json.ok(CONTENT_TYPE, Json.bytes(value));
    }

    public static HttpResponse written(Json.Writer writer) {
        return HttpResponse.create().withEntity(CONTENT_TYPE, Json.inPieces(writer));
    }
}
