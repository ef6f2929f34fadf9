package akkord.protocol.door.http.produce;

import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Schema;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.List;

/** What has become of each record of a body, in their order. */
public record Receipt(List<Entry> entries) {

    static final Schema OFFSETS = Schema.arrayOf(Schema.OBJECT
            .with("partition", Schema.INTEGER.orNull())
            .with("offset", Schema.INTEGER.orNull())
            .with("error_code", Schema.INTEGER.orNull().meaning("1: refused; 2: may succeed when it is sent again"))
            .with("error", Schema.TEXT.orNull()));

    /** Of one record. */
    public sealed interface Entry {
        void writeFields(JsonGenerator out) throws IOException;
    }

    record Written(int partition, long offset) implements Entry {
        @Override
        public void writeFields(JsonGenerator out) throws IOException {
            out.writeNumberField("partition", partition);
            out.writeNumberField("offset", offset);
            out.writeNullField("error_code");
            out.writeNullField("error");
        }
    }

    record Failed(HttpError why) implements Entry {
        @Override
        public void writeFields(JsonGenerator out) throws IOException {
            out.writeNullField("partition");
            out.writeNullField("offset");
            out.writeNumberField("error_code", why.isRetriable() ? 2 : 1);
            out.writeStringField("error", why.getMessage());
        }
    }

    /** Writes the field {@code offsets}. */
    public void writeField(JsonGenerator out) throws IOException {
        out.writeArrayFieldStart("offsets");
        for (Entry entry : entries) {
            out.writeStartObject();
            entry.writeFields(out);
            out.writeEndObject();
        }
        out.writeEndArray();
    }
}
