import { testManagerChaos } from "../lib/chaos/managers-suite.ts";

testManagerChaos(3);
