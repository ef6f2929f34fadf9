package akkord.protocol.door.http.produce;

import akkord.protocol.door.http.Schema;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.Receipt;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;

/** Writes a {@link Receipt} as the REST Proxy does. */
public final class ReceiptJson {

    static final Schema OFFSETS = Schema.arrayOf(Schema.OBJECT
            .with("partition", Schema.INTEGER.orNull())
            .with("offset", Schema.INTEGER.orNull())
            .with("error_code", Schema.INTEGER.orNull().meaning("1: refused; 2: may succeed when it is sent again"))
            .with("error", Schema.TEXT.orNull()));

    private ReceiptJson() {}

    /** Writes the field {@code offsets}. */
    public static void writeField(JsonGenerator out, Receipt receipt) throws IOException {
        out.writeArrayFieldStart("offsets");
        for (Receipt.Entry entry : receipt.entries()) {
            out.writeStartObject();
            if (entry instanceof Receipt.Written written) writeFields(out, written);
            else writeFields(out, ((Receipt.Failed) entry).why());
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static void writeFields(JsonGenerator out, Receipt.Written written) throws IOException {
        out.writeNumberField("partition", written.partition());
        out.writeNumberField("offset", written.offset());
        out.writeNullField("error_code");
        out.writeNullField("error");
    }

    private static void writeFields(JsonGenerator out, CallFailure why) throws IOException {
        out.writeNullField("partition");
        out.writeNullField("offset");
        out.writeNumberField("error_code", why.isRetriable() ? 2 : 1);
        out.writeStringField("error", why.getMessage());
    }
}
