/**
 * The service {@code Schemas}. It parses schemas and checks their compatibility on the node that takes the request, so the registry's
 * actor only compares fingerprints and ids. Uses {@code akkord.protocol.schema}, the schema formats and {@code common}.
 */
@NullMarked
package akkord.protocol.services.registry;

import org.jspecify.annotations.NullMarked;
