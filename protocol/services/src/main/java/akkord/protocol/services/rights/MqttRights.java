package akkord.protocol.services.rights;

import akkord.protocol.config.TopicName;
import akkord.protocol.grpc.v1.ListMqttRoutesResponse;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;

/** The parts of the service Mqtt that a caller may see. */
final class MqttRights {

    /** Retained messages are shown to those who could read them from their topic. */
    static final String RETAINED_TOPIC = TopicName.MQTT_RETAINED;

    private MqttRights() {}

    static ListMqttRoutesResponse routes(Rights rights, ListMqttRoutesResponse all) {
        ListMqttRoutesResponse.Builder visible = ListMqttRoutesResponse.newBuilder();
        all.getRoutesList().stream()
                .filter(route -> rights.sees(Resource.topic(route.getTopic())))
                .forEach(visible::addRoutes);
        if (rights.sees(Resource.topic(all.getDefaultTopic()))) visible.setDefaultTopic(all.getDefaultTopic());
        return visible.build();
    }
}
