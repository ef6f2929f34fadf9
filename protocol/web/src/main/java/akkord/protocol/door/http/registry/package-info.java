/** The REST API of Confluent's Schema Registry, as routes over the service {@code Schemas}. Uses {@code door.http}. */
@NullMarked
package akkord.protocol.door.http.registry;

import org.jspecify.annotations.NullMarked;
