import java.sql.*;
import java.util.*;
import java.util.concurrent.Callable;

/** Prints what pgJDBC reports about a database: one line per row, prefixed with the call's name. */
public class Metadata {
    static void print(String name, Callable<Object> call) {
        try {
            Object result = call.call();
            if (!(result instanceof ResultSet rows)) {
                System.out.println(name + "\t" + result);
                return;
            }
            ResultSetMetaData columns = rows.getMetaData();
            StringJoiner header = new StringJoiner("|");
            for (int i = 1; i <= columns.getColumnCount(); i++) header.add(columns.getColumnLabel(i));
            System.out.println(name + "\t" + header);
            while (rows.next()) {
                StringJoiner row = new StringJoiner("|");
                for (int i = 1; i <= columns.getColumnCount(); i++) row.add(rows.getString(i));
                System.out.println(name + "\t" + row);
            }
        } catch (Exception e) {
            System.out.println(name + "\tERROR " + e.toString().replace('\n', ' '));
        }
    }

    static List<String> sales(Connection db) throws SQLException {
        PreparedStatement query = db.prepareStatement(
            "SELECT sale_no, line, amount, paid, sold_at, due, ARRAY[line, 7] AS list"
                + " FROM silver.sale WHERE sold_at >= ? AND line < ? ORDER BY 1, 2");
        query.setTimestamp(1, Timestamp.valueOf("2026-01-31 22:30:00.000001"));
        query.setInt(2, 9);
        query.setFetchSize(1);
        List<String> values = new ArrayList<>();
        ResultSet rows = query.executeQuery();
        while (rows.next()) {
            for (int i = 1; i <= 7; i++) {
                values.add(rows.getMetaData().getColumnTypeName(i) + " " + rows.getObject(i));
            }
        }
        return values;
    }

    public static void main(String[] args) throws Exception {
        Connection db = DriverManager.getConnection(args[0], args[1], System.getenv("PGPASSWORD"));
        DatabaseMetaData m = db.getMetaData();
        String s = args[2];
        print("catalogs", m::getCatalogs);
        print("schemas", () -> m.getSchemas(null, "s%r"));
        print("tables", () -> m.getTables(null, s, "sal_", new String[] {"TABLE"}));
        print("views", () -> m.getTables(null, "gold", "%", new String[] {"VIEW"}));
        print("columns", () -> m.getColumns(null, s, "sale", "%"));
        print("primary keys", () -> m.getPrimaryKeys(null, s, "sale"));
        print("imported keys", () -> m.getImportedKeys(null, s, "sale"));
        print("exported keys", () -> m.getExportedKeys(null, s, "customer"));
        print("cross reference", () -> m.getCrossReference(null, s, "customer", null, s, "sale"));
        print("indexes", () -> m.getIndexInfo(null, s, "sale", false, true));
        print("row identifier", () -> m.getBestRowIdentifier(null, s, "sale", 0, true));
        print("version columns", () -> m.getVersionColumns(null, s, "sale"));
        print("table privileges", () -> m.getTablePrivileges(null, s, "sale"));
        print("column privileges", () -> m.getColumnPrivileges(null, s, "sale", "line"));
        print("functions", () -> m.getFunctions(null, s, "%"));
        print("function columns", () -> m.getFunctionColumns(null, s, "%", "%"));
        print("procedures", () -> m.getProcedures(null, s, "%"));
        print("procedure columns", () -> m.getProcedureColumns(null, s, "%", "%"));
        print("user types", () -> m.getUDTs(null, s, "money%", null));
        print("types", m::getTypeInfo);
        print("keywords", () -> m.getSQLKeywords().contains("ilike"));
        print("limits", () -> m.getMaxColumnNameLength() + " " + m.getMaxColumnsInIndex());
        print("client properties", m::getClientInfoProperties);
        print("isolation", () -> m.getDefaultTransactionIsolation() + " " + db.getTransactionIsolation());
        print("session", () -> db.getSchema() + " " + db.getCatalog() + " " + db.isValid(60));
        db.setAutoCommit(false);
        db.setReadOnly(true);
        print("query", () -> sales(db));
        db.close();
    }
}
