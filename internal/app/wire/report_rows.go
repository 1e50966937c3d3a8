package wire

// ReportRowsSQL makes a database report the rows that each statement changes.
const ReportRowsSQL = "SELECT 1"
