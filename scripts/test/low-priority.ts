// Setup file of the tests that run in virtual time. They use only the CPU that other tests leave idle.
import { constants, setPriority } from "node:os";

setPriority(constants.priority.PRIORITY_LOW);
