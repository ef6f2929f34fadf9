package akkord.protocol.door.management.api;

import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The result of an endpoint. */
record Reply(int status, @Nullable JsonNode body, @Nullable String location) {
    static final Reply DONE = new Reply(204, null, null);

    static Reply ok(JsonNode body) {
        return new Reply(200, body, null);
    }

    static Reply stored(boolean existed) {
        return existed ? DONE : new Reply(201, null, null);
    }

    /** @param count gets the size of each piece of the body before it is kept, and may refuse it */
    FullHttpResponse response(LongConsumer count) throws IOException {
        ByteString.Output bytes = ByteString.newOutput();
        try {
            if (body != null)
                Json.MAPPER.writeValue(
                        new FilterOutputStream(bytes) {
                            @Override
                            public void write(byte[] piece, int offset, int length) {
                                count.accept(length);
                                bytes.write(piece, offset, length);
                            }
                        },
                        body);
        } catch (JsonMappingException wrapped) {
            // Jackson wraps a refusal of the bytes, or of a row that is built while the list is written.
            Throwables.throwIfUnchecked(Throwables.getRootCause(wrapped));
            throw wrapped;
        }
        FullHttpResponse response = response(status, bytes.toByteString());
        if (location != null) response.headers().set("Location", location);
        return response;
    }

    static FullHttpResponse response(int status, ByteString json) {
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), Unpooled.wrappedBuffer(json.toByteArray()));
        response.headers().set("Cache-Control", "no-cache").setInt("Content-Length", json.size());
        if (!json.isEmpty()) response.headers().set("Content-Type", "application/json");
        return response;
    }
}
