package akkord.protocol.door.http.format;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpResponse;
import akkord.protocol.door.http.Json;

/** The media type of the REST Proxy's messages that carry no records. */
public final class RestV2 {

    public static final String TYPE = "application/vnd.kafka.v2+json";

    private static final ContentType CONTENT_TYPE = ContentTypes.parse(TYPE);

    private RestV2() {}

    public static HttpResponse ok(Object value) {
        return written(Json.bytes(value));
    }

    public static HttpResponse written(byte[] json) {
        return Json.ok(CONTENT_TYPE, json);
    }
}
