/** The actor that stores virtual hosts, exchanges and bindings: the shell of {@link akkord.actors.exchange.core}. */
@NullMarked
package akkord.actors.exchange;

import org.jspecify.annotations.NullMarked;
