/** The routes that tell of topics, partitions and brokers, and what the other routes ask about them. */
@NullMarked
package akkord.protocol.door.http.topic;

import org.jspecify.annotations.NullMarked;
