package akkord.protocol.exchange;

import akkord.protocol.queue.field.FieldTable;

/**
 * Routes the matching messages of an exchange to a queue, another exchange or a topic, or all records of a topic to an exchange. Two
 * bindings are the same if all their components are.
 *
 * @param key at most 255 bytes of UTF-8. From a topic it is the routing key of records that have no key
 * @param arguments the headers that a headers exchange compares
 */
public record Binding(Endpoint source, Endpoint destination, String key, FieldTable arguments) {

    public static Binding toQueue(String exchange, String queue, String key) {
        return new Binding(Endpoint.exchange(exchange), Endpoint.queue(queue), key, FieldTable.EMPTY);
    }
}
