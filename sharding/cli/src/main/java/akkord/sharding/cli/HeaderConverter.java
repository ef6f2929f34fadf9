package akkord.sharding.cli;

import akkord.protocol.grpc.v1.Header;
import com.google.protobuf.ByteString;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A record's header on the command line, as {@code NAME=VALUE}. Names may repeat, as in Kafka. */
public final class HeaderConverter implements ITypeConverter<Header> {

    @Override
    public Header convert(String text) {
        int equals = text.indexOf('=');
        if (equals < 0) throw new TypeConversionException("'" + text + "' is not NAME=VALUE");
        return Header.newBuilder()
                .setName(text.substring(0, equals))
                .setValue(ByteString.copyFromUtf8(text.substring(equals + 1)))
                .build();
    }
}
