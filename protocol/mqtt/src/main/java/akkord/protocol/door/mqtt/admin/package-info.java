/** The gRPC service {@code Mqtt}. The node checks its callers' rights. It may use {@code packet}, {@code state} and {@code cluster}. */
@NullMarked
package akkord.protocol.door.mqtt.admin;

import org.jspecify.annotations.NullMarked;
