// Setup file of the simulator's tests. They run in virtual time, so they use only the CPU that other tests leave idle.
import { constants, setPriority } from "node:os";

setPriority(constants.priority.PRIORITY_LOW);
