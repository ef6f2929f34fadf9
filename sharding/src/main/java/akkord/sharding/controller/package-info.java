/**
 * Hosts the controller while this node leads the journal, locates it on any node, and sends it requests. Depends on the
 * protocol, not on the controller's logic.
 */
@NullMarked
package akkord.sharding.controller;

import org.jspecify.annotations.NullMarked;
