/** {@code akkord mqtt}: a client of the gRPC service Mqtt. */
@NullMarked
package akkord.sharding.cli.mqtt;

import org.jspecify.annotations.NullMarked;
