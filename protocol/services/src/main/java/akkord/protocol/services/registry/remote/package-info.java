/** Copies another schema registry over its REST API, for {@code akkord schema import} and for mirrors. Its calls block. */
@NullMarked
package akkord.protocol.services.registry.remote;

import org.jspecify.annotations.NullMarked;
