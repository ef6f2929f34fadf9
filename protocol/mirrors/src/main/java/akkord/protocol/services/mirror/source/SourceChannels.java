package akkord.protocol.services.mirror.source;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Map;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.network.PlaintextChannelBuilder;
import org.apache.kafka.common.network.PlaintextTransportLayer;
import org.apache.kafka.common.network.SaslChannelBuilder;
import org.apache.kafka.common.network.TransportLayer;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Kafka's channels, with reads of a bounded size. The JDK reads into the heap through a direct buffer as large as the read, and keeps
 * that buffer with the thread. TLS has small buffers of its own.
 */
final class SourceChannels {

    private static final int READ_BYTES_MAX = 256 << 10;

    private SourceChannels() {}

    static ChannelBuilder of(AbstractConfig config, LogContext context) {
        SecurityProtocol protocol =
                SecurityProtocol.forName(config.getString(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG));
        if (protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL)
            return ClientUtils.createChannelBuilder(config, Time.SYSTEM, context);
        ChannelBuilder channels = protocol == SecurityProtocol.PLAINTEXT ? plaintext() : sasl(config, context);
        channels.configure(config.values());
        return channels;
    }

    private static ChannelBuilder plaintext() {
        return new PlaintextChannelBuilder(null) {
            @Override
            protected PlaintextTransportLayer buildTransportLayer(SelectionKey key) {
                return new BoundedReads(key);
            }
        };
    }

    private static ChannelBuilder sasl(AbstractConfig config, LogContext context) {
        String mechanism = config.getString(SaslConfigs.SASL_MECHANISM);
        Map<String, JaasContext> logins = Map.of(mechanism, JaasContext.loadClientContext(config.values()));
        return new SaslChannelBuilder(
                ConnectionMode.CLIENT,
                logins,
                SecurityProtocol.SASL_PLAINTEXT,
                null,
                false,
                mechanism,
                null,
                null,
                null,
                Time.SYSTEM,
                context,
                null) {
            @Override
            protected TransportLayer buildTransportLayer(
                    String id, SelectionKey key, SocketChannel socket, ChannelMetadataRegistry registry) {
                return new BoundedReads(key);
            }
        };
    }

    private static final class BoundedReads extends PlaintextTransportLayer {

        BoundedReads(SelectionKey key) {
            super(key);
        }

        @Override
        public int read(ByteBuffer into) throws IOException {
            int limit = into.limit();
            into.limit(into.position() + Math.min(into.remaining(), READ_BYTES_MAX));
            try {
                return super.read(into);
            } finally {
                into.limit(limit);
            }
        }
    }
}
