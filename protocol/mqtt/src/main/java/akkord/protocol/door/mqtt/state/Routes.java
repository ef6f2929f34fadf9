package akkord.protocol.door.mqtt.state;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.TopicFilters;
import akkord.protocol.grpc.v1.MqttStoredRoute;
import akkord.protocol.services.client.EpochOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Maps MQTT topics to the topics that store their messages. Immutable. */
public final class Routes {

    /** At the first level where two filters differ in kind, a literal precedes {@code +}, which precedes {@code #}. */
    private static final Comparator<MqttStoredRoute> MOST_SPECIFIC_FIRST =
            Comparator.<MqttStoredRoute, String>comparing(route -> kindsOfLevels(route.getFilter()))
                    .thenComparing(MqttStoredRoute::getFilter)
                    .thenComparing(MqttStoredRoute::getTopic);

    private final String defaultTopic;
    private final List<MqttStoredRoute> stored;
    private final List<MqttStoredRoute> active;
    private final Set<String> activeTopics = new HashSet<>();

    /** @param stored includes the removed routes */
    public Routes(String defaultTopic, Collection<MqttStoredRoute> stored) {
        this.defaultTopic = defaultTopic;
        this.stored = List.copyOf(stored);
        active = stored.stream()
                .filter(route -> route.getRemovedMs() == 0)
                .sorted(MOST_SPECIFIC_FIRST)
                .toList();
        activeTopics.add(defaultTopic);
        active.forEach(route -> activeTopics.add(route.getTopic()));
    }

    public String defaultTopic() {
        return defaultTopic;
    }

    /** The most specific first. */
    public List<MqttStoredRoute> active() {
        return active;
    }

    public List<MqttStoredRoute> stored() {
        return stored;
    }

    public String topicOf(String mqttTopic) {
        for (MqttStoredRoute route : active)
            if (TopicFilters.covers(route.getFilter(), mqttTopic)) return route.getTopic();
        return defaultTopic;
    }

    /** The topics that may hold messages of the MQTT topic, by its present route or an earlier one. */
    public List<String> possibleTopicsOf(String mqttTopic) {
        return possibleTopicsOf(List.of(mqttTopic));
    }

    /** The topics that may hold messages of one of the MQTT topics. */
    public List<String> possibleTopicsOf(List<String> mqttTopics) {
        if (stored.isEmpty()) return List.of(defaultTopic);
        List<String> topics = new ArrayList<>(List.of(defaultTopic));
        for (MqttStoredRoute route : stored)
            if (!topics.contains(route.getTopic()) && coversAny(route, mqttTopics)) topics.add(route.getTopic());
        return topics;
    }

    /** The topics that may hold messages of any MQTT topic. */
    public List<String> possibleTopics() {
        return Stream.concat(Stream.of(defaultTopic), stored.stream().map(MqttStoredRoute::getTopic))
                .distinct()
                .toList();
    }

    private static boolean coversAny(MqttStoredRoute route, List<String> mqttTopics) {
        for (String each : mqttTopics) if (TopicFilters.covers(route.getFilter(), each)) return true;
        return false;
    }

    /** The topics to which a message that matches the filter may be routed. */
    public List<String> topicsOf(String filter) {
        List<String> topics = new ArrayList<>();
        for (MqttStoredRoute route : active) {
            if (TopicFilters.overlap(route.getFilter(), filter)) topics.add(route.getTopic());
            if (TopicFilters.covers(route.getFilter(), filter)) return topics;
        }
        topics.add(defaultTopic);
        return topics;
    }

    /** The default topic and those of the active routes. */
    public Set<String> topics() {
        return Collections.unmodifiableSet(activeTopics);
    }

    public boolean isRouted(String topic) {
        return activeTopics.contains(topic);
    }

    /** Whether a route to the topic was removed after the time. */
    public boolean wasRoutedAfter(String topic, long millis) {
        return stored.stream()
                .anyMatch(route ->
                        route.getRemovedMs() > millis && route.getTopic().equals(topic));
    }

    /** The topics that subscribers read, each with its first offsets. Includes those of routes that were removed after the time. */
    public Map<String, Map<TopicIdPartition, EpochOffset>> topicsToRead(long removedAfterMillis) {
        Map<String, Map<TopicIdPartition, EpochOffset>> topics = new HashMap<>();
        for (MqttStoredRoute route : stored) {
            if (route.getRemovedMs() != 0 && route.getRemovedMs() <= removedAfterMillis) continue;
            Map<TopicIdPartition, EpochOffset> floors =
                    topics.computeIfAbsent(route.getTopic(), first -> new HashMap<>());
            Offsets.of(route.getStartList())
                    .forEach((partition, offset) -> floors.merge(partition, offset, EpochOffset::min));
        }
        topics.put(defaultTopic, Map.of());
        return topics;
    }

    private static String kindsOfLevels(String filter) {
        StringBuilder kinds = new StringBuilder();
        for (String level : TopicFilters.levels(filter))
            kinds.append(level.equals("#") ? 2 : level.equals("+") ? 1 : 0);
        return kinds.toString();
    }
}
