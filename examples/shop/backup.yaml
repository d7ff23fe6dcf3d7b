# Add this file to compose.yaml to back up the shop's data. Run 'swarmctl backup enable' first.
services:
  db:
    deploy:
      labels:
        swarmkit.ts.backup: "@hourly"
        swarmkit.ts.backup-method: postgres

  # A recovery holds every volume until it is restored, so the dumps need a backup too. It fails until the job has run once.
  dump:
    deploy:
      labels:
        swarmkit.ts.backup: "0 4 * * *"
        swarmkit.ts.backup-method: live
