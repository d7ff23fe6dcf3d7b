# Add this file to compose.yaml to back up the shop's data. Run 'swarmctl backup enable' first.
services:
  db:
    deploy:
      labels:
        swarmkit.ts.backup: "@hourly"
        swarmkit.ts.backup-command: pg_dump --username shop --clean --if-exists shop
        swarmkit.ts.restore-command: psql --username shop -v ON_ERROR_STOP=1 --single-transaction shop

  # A recovery holds every volume until it is restored, so the dumps need a backup too. It fails until the job has run once.
  dump:
    deploy:
      labels:
        swarmkit.ts.backup: "0 4 * * *"
        swarmkit.ts.backup-method: live
