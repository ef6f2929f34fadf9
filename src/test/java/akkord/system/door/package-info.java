/** The API for doors, tested through a door that exists only here. */
package akkord.system.door;
