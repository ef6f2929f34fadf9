package akkord.protocol.services.exchange.routing;

import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.Metric;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The metrics of one node's exchanges and their connections. */
final class ExchangeMetrics {

    private ExchangeMetrics() {}

    static List<Family> report(List<HostSession> sessions, MessageRouting routing, long heapBytes) {
        Map<String, Long> byProtocol = sessions.stream()
                .collect(Collectors.groupingBy(
                        session -> session.connection().facts().protocol(), TreeMap::new, Collectors.counting()));
        return List.of(
                gauge("connections", "Connections that have a virtual host open.", "protocol")
                        .over(List.copyOf(byProtocol.entrySet()), each -> List.of(each.getKey()), Map.Entry::getValue),
                gauge("blocked_connections", "Connections that were told that memory or disk space is short.")
                        .is((double)
                                sessions.stream().filter(HostSession::isBlocked).count()),
                gauge("heap_bytes", "The estimated size of this node's copy of exchanges and bindings.")
                        .is((double) heapBytes),
                counter(
                                "published_total",
                                "Messages that clients have published to exchanges, and that were confirmed.")
                        .is(routing.published.doubleValue()),
                counter("unroutable_total", "Published messages that reached no queue or topic.")
                        .is(routing.unroutable.doubleValue()),
                counter(
                                "refused_copies_total",
                                "Attempts to forward a record that a destination has refused for its size or content.")
                        .is(routing.refused.doubleValue()));
    }

    private static Metric gauge(String name, String help, String... labels) {
        return Metric.named(Metric.Kind.GAUGE, "akkord_exchange_" + name, help, labels);
    }

    private static Metric counter(String name, String help) {
        return Metric.named(Metric.Kind.COUNTER, "akkord_exchange_" + name, help);
    }
}
