/** The links of producers, consumers, browsers and transaction coordinators. May use {@code address}, {@code message} and {@code codec}. */
@NullMarked
package akkord.protocol.door.amqp.v10.link;

import org.jspecify.annotations.NullMarked;
