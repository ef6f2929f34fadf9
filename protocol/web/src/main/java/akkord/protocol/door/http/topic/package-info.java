/** The routes that describe topics, partitions and brokers. */
@NullMarked
package akkord.protocol.door.http.topic;

import org.jspecify.annotations.NullMarked;
