/** Docker's default pool. The web UI reaches the manager on its own host from there, and that may be the last one. */
export const containerSubnet = "172.16.0.0/12";
