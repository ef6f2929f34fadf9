/**
 * The route that runs SQL, through the caller's Sql service.
 */
@NullMarked
package akkord.protocol.door.http.sql;

import org.jspecify.annotations.NullMarked;
