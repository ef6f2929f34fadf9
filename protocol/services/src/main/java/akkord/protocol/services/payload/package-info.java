/**
 * Records and their registered schemas: the checks that topics require, the gRPC service {@code Payloads}, and decoding for queries.
 * Joins the registry's cache ({@code protocol.schema}) with the formats ({@code protocol.schemas}), and checks no rights.
 */
@NullMarked
package akkord.protocol.services.payload;

import org.jspecify.annotations.NullMarked;
