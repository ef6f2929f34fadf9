package akkord.protocol.door.amqp.v091.frame;

import com.google.protobuf.ByteString;

/** The properties and the body of a message. */
public record Content(Properties properties, ByteString body) {}
