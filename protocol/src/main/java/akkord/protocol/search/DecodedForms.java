package akkord.protocol.search;

import akkord.protocol.codec.RecordHeader;
import com.google.protobuf.ByteString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Gives a search the keys and values that have a schema as JSON. Each method returns null for other bytes, and may block. */
public interface DecodedForms {

    @Nullable
    ByteString ofKey(ByteString key, List<RecordHeader> headers);

    @Nullable
    ByteString ofValue(ByteString value, List<RecordHeader> headers);
}
