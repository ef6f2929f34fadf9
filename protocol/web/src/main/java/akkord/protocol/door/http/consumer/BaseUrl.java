package akkord.protocol.door.http.consumer;

import akka.http.javadsl.model.Uri;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;

/**
 * Chooses the address in a consumer's {@code base_uri}, which must lead to the node that has the instance.
 *
 * @param own the node's advertised URL
 * @param isConfigured whether {@code akkord.http.advertised-url} has set it
 * @param host the node's advertised host
 */
record BaseUrl(String own, boolean isConfigured, String host) {

    /**
     * Uses the request's host, as the REST Proxy does, so that it works behind a port mapping. In a cluster of several
     * nodes another host name may be a load balancer's, so the node's own URL is used.
     */
    String of(Uri request, int nodes) {
        String named = request.getHost().address();
        if (isConfigured || named.isEmpty()) return own;
        if (nodes > 1 && !named.equalsIgnoreCase(host) && !isLoopback(named)) return own;
        int port = request.asScala().authority().port();
        String scheme = own.substring(0, own.indexOf("://"));
        return scheme + "://" + (port == 0 ? HostAndPort.fromHost(named) : HostAndPort.fromParts(named, port));
    }

    private static boolean isLoopback(String name) {
        return InetAddresses.isInetAddress(name)
                ? InetAddresses.forString(name).isLoopbackAddress()
                : name.equalsIgnoreCase("localhost");
    }
}
