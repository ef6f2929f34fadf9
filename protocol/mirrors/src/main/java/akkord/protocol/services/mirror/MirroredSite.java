package akkord.protocol.services.mirror;

import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.services.mirror.source.SourceProperties;
import java.util.HashMap;
import java.util.Map;

/**
 * The way to the gRPC ports of a source whose whole site a mirror covers. Their addresses are stored among the mirror's encrypted
 * properties, so that they cannot change without the login.
 *
 * @param servers {@code host:port}, separated by commas
 * @param properties those of a Kafka client. Never show or log them
 */
public record MirroredSite(String servers, Map<String, String> properties) {

    private static final String PROPERTY = "akkord.site";

    /** The site's servers; empty if the mirror covers no site. */
    static String of(MirrorImage.Source decrypted) {
        return decrypted.properties().getOrDefault(PROPERTY, "");
    }

    /** @param servers empty for no site */
    static MirrorImage.Source with(MirrorImage.Source decrypted, String servers) {
        Map<String, String> properties = new HashMap<>(decrypted.properties());
        if (servers.isEmpty()) properties.remove(PROPERTY);
        else properties.put(PROPERTY, servers);
        return new MirrorImage.Source(decrypted.servers(), properties);
    }

    /** The options {@code username} and {@code password}; empty without SASL. */
    public Map<String, String> login() {
        return SourceProperties.login(properties);
    }

    @Override
    public String toString() {
        return servers;
    }
}
